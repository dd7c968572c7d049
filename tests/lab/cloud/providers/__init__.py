# SPDX-License-Identifier: BSD-3-Clause
"""One module per provider. provider.py contains their base class."""
