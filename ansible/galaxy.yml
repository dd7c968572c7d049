# SPDX-License-Identifier: BSD-3-Clause
---
namespace: quorate
name: cluster
# The latest release in debian/changelog; tests/conformance/test-ansible-collection compares them.
version: 0.5.0
description: Deploy and update a Pacemaker cluster with Quorate's resource agents
readme: README.md
authors: [The Quorate authors]
license: [BSD-3-Clause]
tags: [infrastructure, linux, pacemaker]
build_ignore: [__pycache__, "*/__pycache__"]
