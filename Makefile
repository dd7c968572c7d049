# SPDX-License-Identifier: BSD-3-Clause
#
# Builds Quorate into build/ with GNU make. `make help` lists the targets.
#
#   V=1          show the commands                DEVELOPER=1  more warnings, and -Werror
#   SAN=a,b      enable these sanitizers, in a separate build directory
#   B=DIR        build into DIR                   DESTDIR= PREFIX= OCFDIR=   installation paths
#   VERSION=     override the version that ./version derives from the tag and the commit
#
# Each executable has a manifest next to its sources, which lists the pkg-config packages that it links:
#   agents/NAME/NAME.mk      NAME_PKGS := libmnl      build/agents/NAME, from agents/NAME/*.c
#   fence/NAME/NAME.mk       NAME_PKGS := ...         build/fence/NAME, from fence/NAME/*.c
#                            NAME_ALSO := ...        its other names, as symbolic links
#   agents/ROOM/DAEMON.mk    DAEMON_PKGS := ...       build/libexec/DAEMON, from
#                                                     agents/ROOM/DAEMON_main.c; quorate-X is also
#                                                     linked into sbin unless X ends in "d"
#   cli/quorate.mk           quorate_PKGS := ...      build/libexec/quorate, from cli/; likewise
#                                                     quorate-readyd, from readyd/
# A "room" is the source directory of an agent, the command or that daemon. Its objects, except *_main.c,
# form an archive, so that an executable contains only the code that it calls.

.DEFAULT_GOAL := all
ifeq ($(MAKELEVEL) $(filter -j% --jobserver%,$(MAKEFLAGS)),0 )
MAKEFLAGS += -j$(shell nproc)
endif
.DELETE_ON_ERROR:
.SECONDEXPANSION:
.SUFFIXES:
comma := ,
empty :=

PREFIX ?= /usr
OCFDIR ?= /usr/lib/ocf
AGENTDIR := $(OCFDIR)/resource.d/quorate
DTDDIR := $(OCFDIR)/lib/quorate
SBINDIR ?= $(PREFIX)/sbin
LIBEXECDIR := $(PREFIX)/libexec/quorate
MANDIR := $(PREFIX)/share/man
EXAMPLEDIR := $(PREFIX)/share/doc/quorate/examples
MANUALDIR ?= $(PREFIX)/share/doc/quorate
ANSIBLEDIR := $(PREFIX)/share/quorate/ansible
COMPLETIONDIR := $(PREFIX)/share/bash-completion/completions
NEEDRESTARTDIR ?= $(filter-out /usr /usr/local,$(PREFIX))/etc/needrestart/conf.d
TMPFILESDIR := $(PREFIX)/lib/tmpfiles.d
# firewalld does not search /usr/local.
FIREWALLDDIR ?= $(patsubst /usr/local,/usr,$(PREFIX))/lib/firewalld/services
UNITDIR ?= $(PREFIX)/lib/systemd/system
PACEMAKER_DROP_IN = $(UNITDIR)/pacemaker.service.d/quorate-await-nodes.conf

B ?= build$(if $(SAN),/san-$(subst $(comma),-,$(SAN)))
O := $(B)/obj
Q := $(if $(filter 1,$(V)),,@)
say = @$(if $(filter 1,$(V)),:,printf '  %-8s %s\n' $1 $2)
export BUILD := $(B)
export V
VERSION := $(shell ./version)

# Flags ------------------------------------------------------------------------------------------

ifeq ($(origin CC),default)
CC := gcc
endif
CLANG ?= clang-22
PKG_CONFIG ?= pkg-config
INSTALL ?= install
# Unwind tables are mapped into every monitor; debuggers use the frame information of -g instead.
CFLAGS ?= $(if $(SAN),-O1,-O2 -fno-asynchronous-unwind-tables) -g

WARNINGS := -Wall -Wextra -Wno-unused-parameter -Werror=format-security
ifeq ($(DEVELOPER),1)
WARNINGS += -Werror -Wfloat-equal -Wformat=2 -Winit-self -Wmissing-declarations \
	-Wmissing-prototypes -Wnested-externs -Wold-style-definition \
	-Wpointer-arith -Wredundant-decls -Wstrict-prototypes -Wundef -Wvla -Wwrite-strings
ifneq ($(findstring clang,$(CC)),clang)
WARNINGS += -Wduplicated-branches -Wduplicated-cond -Wjump-misses-init -Wlogical-op \
	-Wrestrict -Wshadow=local -Wsuggest-attribute=format -Wtrampolines
endif
endif

# Fortified functions bypass the sanitizers, so a build uses one or the other.
HARDEN := $(if $(SAN),-fsanitize=$(SAN) -fno-sanitize-recover=all -fno-omit-frame-pointer,\
	-D_FORTIFY_SOURCE=2) -fstack-protector-strong -fPIE
# Structures are compared, stored and sent as bytes, so an initializer must clear their padding and the rest of a union. Clang's do.
ZERO_PADDING := $(if $(findstring clang,$(CC)),,-fzero-init-padding-bits=all)
ALL_CFLAGS = -std=gnu23 $(ZERO_PADDING) -Icommon -Iagents -Ifence -D_GNU_SOURCE -DLIBEXECDIR='"$(LIBEXECDIR)"' \
	$(PKG_CFLAGS) $(CPPFLAGS) \
	-ffunction-sections -fdata-sections $(WARNINGS) $(HARDEN) $(CFLAGS)
ALL_LDFLAGS = -pie -Wl,-z,relro,-z,now -Wl,--as-needed -Wl,--gc-sections \
	$(if $(SAN),-fsanitize=$(SAN)) $(LDFLAGS)

# Sources and outputs ----------------------------------------------------------------------------

MANIFESTS := $(sort $(wildcard agents/*/*.mk cli/*.mk readyd/*.mk fence/*/*.mk))
include $(MANIFESTS)
names = $(notdir $(patsubst %/,%,$(dir $(foreach m,$(filter $1/%,$(MANIFESTS)),\
	$(if $(filter $(notdir $(patsubst %/,%,$(dir $m))),$(basename $(notdir $m))),$m)))))
AGENTS := $(call names,agents)
FENCES := $(call names,fence)
FENCE_NAMES := $(foreach f,$(FENCES),$f $($f_ALSO))
ROOMS := $(AGENTS) $(FENCES)
ALL_ROOMS := $(sort $(notdir $(patsubst %/,%,$(dir $(MANIFESTS)))))
DAEMON_MAINS := $(sort $(wildcard agents/*/*_main.c cli/*_main.c readyd/*_main.c))
DAEMONS := $(patsubst %_main.c,%,$(notdir $(DAEMON_MAINS)))
TOOLS := $(filter-out %d,$(filter quorate quorate-%,$(DAEMONS)))

objects = $(patsubst %.c,$(O)/%.o,$(filter-out %_main.c,$(sort $(wildcard $(addsuffix /*.c,$1)))))
room = $(patsubst %/,%,$(wildcard agents/$1/ agents/$1/*/ fence/$1/ $(if $(filter cli readyd,$1),$1/ $1/*/)))
archives = $(foreach r,$1,$(B)/rooms/$r.a)

TEST_SOURCES := $(sort $(wildcard tests/unit/test-*.c \
	$(foreach s,host conformance cluster kernel lab bench,tests/$s/*.c)))
programs = $(patsubst %.c,$(B)/%,$(filter $(foreach s,$1,tests/$s/%),$(TEST_SOURCES)))
FUZZ := $(patsubst tests/fuzz/%.c,%,$(sort $(wildcard tests/fuzz/fuzz-*.c)))
C_FILES = $(sort $(wildcard $(foreach d,common/* agents/* agents/*/* cli cli/* readyd fence/* ocf-metadata tests/*,$d/*.[ch])))

PRELOADS := $(patsubst %.c,$(B)/%.so,$(wildcard tests/preload/*.c))
LIBCOMMON := $(B)/libcommon.a
VERSION_O := $(B)/version.o
BINARIES := $(AGENTS:%=$(B)/agents/%) $(FENCE_NAMES:%=$(B)/fence/%) $(DAEMONS:%=$(B)/libexec/%)
RENDERERS := $(ROOMS:%=$(B)/render/%)
MAN_PAGES := $(AGENTS:%=ocf-metadata/ocf_quorate_%.7) $(FENCE_NAMES:%=ocf-metadata/%.8) \
	$(sort $(wildcard agents/*/*.8 cli/*.8))
BUILT_PAGES := $(addprefix $(B)/man/,$(notdir $(MAN_PAGES)))
UNITS := $(wildcard $(foreach d,cli/alert cli/metrics libexec,$d/*.service $d/*.timer))
BACKUP_MODULES := $(wildcard libexec/site_backup/*.py)
SCRIPTS := $(filter-out $(UNITS) libexec/site_backup,$(wildcard libexec/*))
ALERT_RULES := cli/metrics/quorate-alerts.yml
ANSIBLE_FILES = $(shell cd ansible && find -L * -type f ! -name '*.pyc' ! -name '*~')
# The manual, and the files to which it links.
MANUAL_FILES = $(wildcard *.md) LICENSE $(shell find docs -type f ! -name '*~') \
	$(wildcard ansible/inventory.yml ansible/inventories/*.yml tests/README*.md tests/cluster/site/README.md)
COMPLETIONS := $(wildcard agents/*/completions/* cli/completions/*)

# pkg-config packages. Tests are linked with all of them, and --as-needed drops the unused ones.
# libresolv has no pkg-config file, so it is passed to every link.
RENDER_PKGS := libxml-2.0
PKGS := $(sort $(foreach x,$(ROOMS) $(DAEMONS),$($x_PKGS)))
TEST_PKGS := $(sort cmocka libmnl libqb libcpg libquorum libvotequorum libcmap $(RENDER_PKGS) $(PKGS))
libs = $(if $(strip $1),$(shell $(PKG_CONFIG) --libs $1)) -lresolv
cflags = $(shell $(PKG_CONFIG) --cflags $1 2>/dev/null)
PKG_CFLAGS := $(foreach p,$(TEST_PKGS),$(call cflags,$p))
# quorum_model_initialize() is new in Corosync 3.1, and the headers have no macro to detect it.
ifeq ($(shell $(PKG_CONFIG) --exists 'libquorum < 3.1' 2>/dev/null && echo old),old)
PKG_CFLAGS += -DLIBQUORUM_V0
endif

# Targets ----------------------------------------------------------------------------------------

.PHONY: all
all: $(BINARIES) ## build the agents, the fence agents and the daemons into build/

.PHONY: help
FIRST_TARGETS := build-deps deb rpm demo check-quick check check-full
describe = for t in $1; do awk -F ':.*\#\# ' -v t=$$t '$$1 == t { printf "  %-18s %s\n", t, $$2 }' Makefile; done
DESCRIBED = $(shell sed -n 's/^\([a-z-]*\):.*[#][#] .*/\1/p' Makefile)
help: ## list the targets
	@echo 'Start here:'; $(call describe,$(FIRST_TARGETS))
	@echo 'Other targets:'; $(call describe,$(filter-out $(FIRST_TARGETS),$(DESCRIBED)))
	@echo 'Variables: V=1 DEVELOPER=1 SAN=address,undefined B=DIR; see the top of the Makefile.'

.PHONY: build-deps deps deps-present
build-deps: ## install only what building and packaging need (Debian, Ubuntu; elsewhere, list it)
	$(Q)tests/deps build
deps: ## install everything that the tests need, including servers and an emulator; not for cluster nodes
	$(Q)tests/deps
	$(Q)tests/kernel/image --download || echo 'make deps: without that kernel, the IPVS tests need IPVS on this host' >&2
deps-present:
	$(Q)tests/deps --check >/dev/null || tests/deps

.PHONY: demo
demo: ## run a web site on a three-node test cluster, and fail two nodes in turn (root)
	$(Q)test "$$(id -u)" = 0 || { echo 'make demo: needs root (try: sudo make demo)' >&2; exit 1; }
	$(Q)tests/deps demo
	$(Q)$(MAKE) --no-print-directory all $(call programs,lab cluster)
	$(Q)tests/lab/demo

.PHONY: lab-programs test-programs objects
lab-programs: $(call programs,lab) $(PRELOADS)
test-programs: $(call programs,unit host conformance cluster kernel lab bench) $(PRELOADS)
objects: $(patsubst %.c,$(O)/%.o,$(filter %.c,$(C_FILES)))

.PHONY: check-quick check check-built check-full check-full-built check-programs
REPLAYERS := $(FUZZ:%=$(B)/tests/fuzz/%)
check-programs: all test-programs $(RENDERERS) $(REPLAYERS)
check-quick: all $(call programs,unit) $(RENDERERS) $(REPLAYERS) ## run the tests that need no root, network or cluster (1 minute); SUBJECT= selects some
	$(Q)tests/run --allow-skips --tier quick $(SUBJECT)
check: deps-present ## run check-quick, and test every agent under real Pacemaker (root; 10 minutes)
	$(Q)$(MAKE) --no-print-directory check-built
check-built: check-programs
	$(Q)tests/run --tier quick,check $(SUITES)
check-full: deps-present ## test every documented guarantee once, including MySQL and upgrades (root, network)
	$(Q)tests/deps full
	$(Q)test -n "$$MYSQL" || command -v micromamba >/dev/null || \
		echo 'make check-full: the MySQL tests need micromamba, or MYSQL=PREFIX of an installation' >&2
	$(Q)$(MAKE) --no-print-directory check-full-built
# Here MYSQL only locates the installation. In a test's environment it would also replace MariaDB.
check-full-built: check-programs objects san-unit-programs
	$(Q)MYSQL_PREFIX=$${MYSQL:-$${MYSQL_PREFIX:-}} MYSQL='' tests/run --tier quick,check,ci,full

.PHONY: check-platforms soak
check-platforms: deps-present ## test other releases, packages and programs; PART= selects one part (root, network)
	$(Q)tests/deps full
	$(Q)$(MAKE) --no-print-directory check-programs
	$(Q)tests/run --tier platforms$(PART:%=/%)
soak: deps-present ## repeat the random tests with new seeds: SECONDS=3600, and optionally SUBJECT= and SEED= (root)
	$(Q)$(MAKE) --no-print-directory check-programs
	+$(Q)$(if $(filter-out fuzz,$(SUBJECT)),:,$(make_fuzzers))
	$(Q)tests/run --tier soak --for $(call seconds,3600) $(SUBJECT)
seconds = $(if $(filter command% environment%,$(origin SECONDS)),$(SECONDS),$1)

MORE_SUITES := kernel conformance host cluster
check-more: check-programs objects ## run the tests that check and check-long omit (root)
	$(Q)tests/run --tier ci,static,full,platforms lint $(MORE_SUITES)

.PHONY: check-metadata check-unit check-conformance check-host check-kernel check-fuzz check-cluster check-san check-more check-long
check-metadata: all $(RENDERERS) ## verify that the generated metadata and pages are current
	$(Q)tests/run conformance/test-docs-rendered
check-unit: $(call programs,unit) ## run the unit tests, except those that match a pattern in OMIT
	$(Q)tests/run --allow-skips $(if $(OMIT),$$(tests/run --list unit | awk '{ print $$2 }' | grep -vx $(OMIT:%=-e '%')),unit)
check-conformance: all $(RENDERERS) $(call programs,conformance) ## test every agent against OCF 1.1, pcs, crmsh and ocf-tester
	$(Q)tests/run conformance
check-host: all $(call programs,host) $(PRELOADS) ## test the agents on this host, in network namespaces (root)
	$(Q)tests/run host
check-kernel: all $(call programs,kernel) ## run the IPVS tests, on this kernel or in a virtual machine (root)
	$(Q)tests/run kernel
check-fuzz: $(FUZZ:%=$(B)/tests/fuzz/%) ## replay the corpora of the fuzz targets
	$(Q)tests/run fuzz
check-cluster: all $(call programs,cluster lab) $(PRELOADS) ## test the agents in three-node test clusters (root)
	$(Q)tests/run cluster
check-long: all objects $(call programs,host lab) $(PRELOADS) ## run cloud fault injection, repeated failovers (ROUNDS=8), fuzzers and analyzers (root)
	+$(Q)! command -v $(CLANG) >/dev/null || $(make_fuzzers)
	$(Q)tests/run long
check-san: ## run the unit and host tests and the fuzz corpora under ASan and UBSan
	$(Q)$(MAKE) --no-print-directory SAN=address,undefined check-san-built
.PHONY: check-san-built san-programs san-unit-programs
SAN_SUITES ?= unit host fuzz
san-programs: all $(call programs,unit $(if $(filter host,$(SAN_SUITES)),host lab)) $(REPLAYERS) $(PRELOADS)
# lint/test-source-sanitizers takes the same lock, so CI can build these while its tests run.
san-unit-programs:
	$(Q)mkdir -p $(B) && flock $(B)/san.lock $(MAKE) --no-print-directory DEVELOPER=0 SAN=address,undefined B=$(B)/san-address-undefined SAN_SUITES=unit san-programs
check-san-built: san-programs
	$(Q)tests/run --tier quick,check,ci $(SAN_SUITES)

make_fuzzers = $(MAKE) --no-print-directory B=build/fuzz CC=$(CLANG) SAN=fuzzer-no-link,address,undefined fuzzers

# Clang's continuous mode (%c) maps the counters from a file. Unlike gcov's, they survive SIGKILL, _exit, exec and a change
# of user, and the path is compiled in, so that no environment variable is needed.
COVERAGE_FLAGS = -fcoverage-mapping -fprofile-instr-generate=$(abspath $(B))/coverage/profiles/%c%m.profraw \
	-mllvm -runtime-counter-relocation -Wno-unused-command-line-argument
TESTS ?= $$(tests/run --list mysql rsync | awk '$$2 ~ /^(host|cluster)\// { print $$2 }')
.PHONY: coverage coverage-programs
coverage-programs:
	$(Q)$(MAKE) --no-print-directory B=$(B)/coverage CC=$(CLANG) DEVELOPER=0 CPPFLAGS='$(COVERAGE_FLAGS)' all lab-programs \
		$(patsubst $(B)/%,$(B)/coverage/%,$(call programs,host cluster))
coverage: coverage-programs ## report which destructive code the host and cluster tests reach; TESTS= selects them (root, clang, llvm)
	$(Q)rm -rf $(B)/coverage/profiles
	$(Q)export BUILD=$(B)/coverage; tests/run $(TESTS); status=$$?; tests/coverage && exit $$status

.PHONY: lint analyze
lint: objects ## check formatting, includes, size limits, scripts and pages; run static analysis on what has changed
	$(Q)V=1 tests/run lint/test-source-lint lint/test-source-analysis
analyze: ## run static analysis on every file, and record the commit as the baseline of `make lint`
	$(Q)tests/lint/record-baseline .

.PHONY: fuzz fuzzers
SECONDS ?= 30
# Bash would start its timer of the same name at this value, in every test.
unexport SECONDS
fuzz: ## run libFuzzer on each fuzz target for SECONDS=30 (needs clang 22)
	+$(Q)$(make_fuzzers)
	$(Q)tests/fuzz/run $(SECONDS)
fuzzers: $(FUZZ:%=$(B)/%)

.PHONY: chaos
chaos: export CHAOS_SECONDS = $(call seconds,600)
chaos: all $(call programs,lab cluster) ## inject random failures and administration into a busy test cluster: SECONDS=600 SEED=1 (root)
	$(Q)tests/cluster/chaos

.PHONY: bench
bench: all $(call programs,bench lab kernel) $(B)/tests/cluster/writers ## compare the agents with the tools that they replace (root)
	$(Q)tests/bench/bench

.PHONY: metadata
metadata: $(RENDERERS) $(B)/libexec/quorate-ipvs ## generate the metadata, man pages and reference pages from the agents' tables
	$(Q)set -e; \
	write() { f=$$1; shift; "$$@" >$$f.new; cmp -s $$f.new $$f && rm $$f.new || mv $$f.new $$f; }; \
	render() { write $$3 $(B)/render/$$1 $$2 $$4; }; \
	write docs/reference/ipvs-keywords.md $(B)/libexec/quorate-ipvs keywords; \
	for a in $(AGENTS); do render $$a xml ocf-metadata/$$a.xml; done; \
	for a in $(AGENTS); do render $$a man ocf-metadata/ocf_quorate_$$a.7; done; \
	for a in $(ROOMS); do render $$a markdown docs/reference/$$a.md; done; \
	fences() { for n in "$$@"; do render $$1 xml ocf-metadata/$$n.xml $$n; render $$1 man ocf-metadata/$$n.8 $$n; done; }; \
	$(foreach f,$(FENCES),fences $f $($f_ALSO);)

.PHONY: interface
SNAPSHOT := tests/conformance/interface/snapshot
interface: all ## record additions to the public interface in its snapshot
	$(Q)tests/conformance/interface/list . $(B) >$(B)/interface
	$(Q)LC_ALL=C sort -u -o $(SNAPSHOT) $(SNAPSHOT) $(B)/interface

# The role needs a copy: ansible-galaxy does not follow links out of a collection, and `cp -r` of a recipe does not either.
.PHONY: recipes
ROLE_RECIPES := ansible/roles/quorate/files/recipes
recipes: ## copy the recipes' scripts and settings from docs/recipes to the Ansible role
	$(Q)rm -rf $(ROLE_RECIPES) && mkdir $(ROLE_RECIPES)
	$(Q)cd docs/recipes && cp --parents */settings $$(ls */*.sh | grep -v /node.sh) $(CURDIR)/$(ROLE_RECIPES)
	$(Q)cp libexec/add-fencing libexec/recipe-steps $(dir $(ROLE_RECIPES))

# A role finds modules only in its own directory, and a collection only in plugins/. ansible-galaxy 2.14 would install a link
# to a directory as an empty one.
.PHONY: ansible-plugins
ansible-plugins: ## link the Ansible role's modules into the collection
	$(Q)rm -rf ansible/plugins && mkdir -p ansible/plugins/modules ansible/plugins/module_utils
	$(Q)cd ansible/plugins/modules && ln -s ../../roles/quorate/library/*.py .
	$(Q)cd ansible/plugins/module_utils && ln -s ../../roles/quorate/module_utils/*.py .

.PHONY: format
format: ## format all C files with clang-format
	$(Q)tests/lint/format -i $(C_FILES)

.PHONY: install install-manual uninstall
install: all $(BUILT_PAGES) ## install into DESTDIR=, PREFIX=/usr and OCFDIR=/usr/lib/ocf
	$(Q)$(INSTALL) -d $(DESTDIR)$(TMPFILESDIR) $(DESTDIR)$(NEEDRESTARTDIR) $(DESTDIR)$(FIREWALLDDIR)
	$(Q)$(INSTALL) -m 644 common/ocf/firewalld.xml $(DESTDIR)$(FIREWALLDDIR)/quorate.xml
	$(Q)$(INSTALL) -m 644 common/ocf/needrestart.conf $(DESTDIR)$(NEEDRESTARTDIR)/quorate.conf
	$(Q)$(INSTALL) -m 644 common/ocf/quorate.conf $(DESTDIR)$(TMPFILESDIR)/quorate.conf
	$(call install_to,755,$(AGENTDIR),$(AGENTS:%=$(B)/agents/%))
	$(call install_to,644,$(DTDDIR),ocf-metadata/resource-agent.dtd)
	$(call install_to,755,$(SBINDIR),$(FENCES:%=$(B)/fence/%))
	$(Q)$(foreach f,$(FENCES),$(foreach n,$($f_ALSO),ln -sf $f $(DESTDIR)$(SBINDIR)/$n; )):
	$(call install_to,755,$(LIBEXECDIR),$(DAEMONS:%=$(B)/libexec/%) $(SCRIPTS))
	$(call install_to,644,$(LIBEXECDIR)/site_backup,$(BACKUP_MODULES))
	$(Q)$(foreach t,$(TOOLS),ln -sf ../libexec/quorate/$t $(DESTDIR)$(SBINDIR)/$t; ):
	$(call install_to,644,$(MANDIR)/man7,$(filter %.7,$(BUILT_PAGES)))
	$(call install_to,644,$(MANDIR)/man8,$(filter %.8,$(BUILT_PAGES)))
	$(call install_to,644,$(EXAMPLEDIR),$(ALERT_RULES))
	$(Q)ln -sf ../../../../libexec/quorate/join-conf $(DESTDIR)$(EXAMPLEDIR)/join-conf # existing hooks use this path
	$(call install_to,644,$(UNITDIR),$(UNITS))
	$(Q)$(INSTALL) -D -m 644 common/ocf/pacemaker-await-nodes.conf $(DESTDIR)$(PACEMAKER_DROP_IN)
	$(call install_to,644,$(COMPLETIONDIR),$(COMPLETIONS))
	$(Q)$(foreach t,$(filter quorate-%,$(TOOLS)),ln -sf quorate $(DESTDIR)$(COMPLETIONDIR)/$t; ):
	$(Q)set -e; for f in $(ANSIBLE_FILES); do mode=644; ! grep -q '^#!/' ansible/$$f || mode=755; \
		$(INSTALL) -D -m $$mode ansible/$$f $(DESTDIR)$(ANSIBLEDIR)/$$f; done
install-manual: ## install the manual into DESTDIR= and MANUALDIR=/usr/share/doc/quorate
	$(Q)set -e; for f in $(MANUAL_FILES); do $(INSTALL) -D -m 644 $$f $(DESTDIR)$(MANUALDIR)/$$f; done
uninstall: ## remove the installed files
	$(Q)rm -f $(MANUAL_FILES:%=$(DESTDIR)$(MANUALDIR)/%)
	$(Q)find $(addprefix $(DESTDIR)$(MANUALDIR)/,docs ansible tests) -type d -empty -delete 2>/dev/null || :
	$(Q)rm -f $(ANSIBLE_FILES:%=$(DESTDIR)$(ANSIBLEDIR)/%)
	$(Q)find $(DESTDIR)$(dir $(ANSIBLEDIR)) -type d -empty -delete 2>/dev/null || :
	$(Q)rm -rf $(DESTDIR)$(LIBEXECDIR)/site_backup
	$(Q)rm -f $(DESTDIR)$(TMPFILESDIR)/quorate.conf $(DESTDIR)$(DTDDIR)/resource-agent.dtd $(AGENTS:%=$(DESTDIR)$(AGENTDIR)/%) \
		$(FENCE_NAMES:%=$(DESTDIR)$(SBINDIR)/%) $(DAEMONS:%=$(DESTDIR)$(LIBEXECDIR)/%) $(SCRIPTS:libexec/%=$(DESTDIR)$(LIBEXECDIR)/%) \
		$(TOOLS:%=$(DESTDIR)$(SBINDIR)/%) $(DESTDIR)$(NEEDRESTARTDIR)/quorate.conf $(DESTDIR)$(FIREWALLDDIR)/quorate.xml \
		$(foreach m,$(notdir $(MAN_PAGES)),$(DESTDIR)$(MANDIR)/man$(subst .,,$(suffix $m))/$m) \
		$(addprefix $(DESTDIR)$(EXAMPLEDIR)/,join-conf $(notdir $(ALERT_RULES))) \
		$(addprefix $(DESTDIR)$(UNITDIR)/,$(notdir $(UNITS))) $(DESTDIR)$(PACEMAKER_DROP_IN) \
		$(addprefix $(DESTDIR)$(COMPLETIONDIR)/,$(TOOLS))
	$(Q)rmdir $(DESTDIR)$(AGENTDIR) $(DESTDIR)$(DTDDIR) $(DESTDIR)$(LIBEXECDIR) $(DESTDIR)$(EXAMPLEDIR) \
		$(DESTDIR)$(dir $(PACEMAKER_DROP_IN)) 2>/dev/null || :
# Installs by renaming, because Pacemaker may run an agent at any moment.
install_to = $(if $(strip $3),$(Q)$(INSTALL) -d $(DESTDIR)$2 && for f in $3; do to=$(DESTDIR)$2/$$(basename $$f); \
	$(INSTALL) -m $1 $$f $$to.new && mv -f $$to.new $$to || exit; done)

# Also works in an unpacked source archive, without git.
list_sources = $(if $(wildcard .git),git ls-files -z,\
	find . \( -path ./build -o -samefile $(B) \) -prune -o ! -type d -printf '%P\0')

.PHONY: deb
deb: ## build the Debian packages into build/deb/
	$(Q)rm -rf $(B)/deb && mkdir -p $(B)/deb/quorate && $(list_sources) | xargs -0 cp -P --parents -t $(B)/deb/quorate
	$(Q)sed -i '1s/(.*)/($(VERSION))/' $(B)/deb/quorate/debian/changelog
	$(Q)cd $(B)/deb/quorate && dpkg-buildpackage --build=binary --no-sign
	$(Q)rm -r $(B)/deb/quorate && ls $(B)/deb/*.deb

.PHONY: rpm
rpm: ## build the RPM packages into build/rpm/ (rpmbuild)
	$(Q)rm -rf $(B)/rpm && mkdir -p $(B)/rpm
	$(Q)$(list_sources) | tar -czf $(B)/rpm/quorate-$(VERSION).tar.gz --null -T - --transform 's,^,quorate-$(VERSION)/,S'
	$(Q)sed 's/^\(Version: *\).*/\1$(VERSION)/' quorate.spec >$(B)/rpm/quorate.spec
	$(Q)rpmbuild -bb $(if $(wildcard /etc/debian_version),--nodeps) --define '_topdir $(abspath $(B))/rpm' \
		--define '_sourcedir %{_topdir}' --define '_rpmdir %{_topdir}' --define '_rpmfilename %%{NAME}-%%{VERSION}.%%{ARCH}.rpm' \
		$(B)/rpm/quorate.spec
	$(Q)rm -rf $(B)/rpm/BUILD $(B)/rpm/BUILDROOT && ls $(B)/rpm/*.rpm

.PHONY: clean
clean: ## remove build/
	$(Q)rm -rf build

# Rules ------------------------------------------------------------------------------------------

link = $(CC) $(ALL_CFLAGS) $(ALL_LDFLAGS) -o $@

# Records the flags, so that changing DEVELOPER, CC or CFLAGS triggers a rebuild.
$(B)/flags: FORCE
	@printf '#if __GNUC__ < 16 && __clang_major__ < 22\n#error\n#endif\n' | $(CC) -E - >/dev/null 2>&1 || \
		{ echo '$(CC) is not GCC 16 or later: set CC, or see "The compiler" in docs/platforms.md' >&2; exit 1; }
	@test -z '$(PKGS)' || $(PKG_CONFIG) --exists $(PKGS) || echo 'a package is missing: `make build-deps` installs it' >&2
	@mkdir -p $(@D); f='$(subst ','\'',$(CC) $(ALL_CFLAGS) $(ALL_LDFLAGS))'; \
	test "$$f" = "$$(cat $@ 2>/dev/null)" || printf '%s\n' "$$f" >$@
.PHONY: FORCE
FORCE:

# Kept out of the archive, so that the tests are not relinked after every commit.
$(B)/version.c: FORCE
	@mkdir -p $(@D); t='#include "base/version.h"\n\nconst char version_text[] = "$(VERSION)";\n'; \
	test "$$(printf "$$t")" = "$$(cat $@ 2>/dev/null)" || printf "$$t" >$@
$(VERSION_O): $(B)/version.c common/base/version.h $(B)/flags
	$(call say,CC,$<)
	$(Q)$(CC) $(ALL_CFLAGS) -c -o $@ $<
put_version = @mkdir -p $(@D) && sed 's/@VERSION@/$(VERSION)/' $< >$@
$(B)/man/%: ocf-metadata/% $(B)/version.c
	$(put_version)
$(B)/man/%: agents/*/% $(B)/version.c
	$(put_version)
$(B)/man/%: cli/% $(B)/version.c
	$(put_version)
$(B)/metadata/%.xml: ocf-metadata/%.xml $(B)/version.c
	$(put_version)

# A vip monitor runs its code once, so size matters more than speed.
$(O)/agents/vip/%.o $(O)/common/net/%.o: private CFLAGS += $(if $(SAN),,-Os)
$(O)/%.o: %.c $(B)/flags
	$(call say,CC,$<)
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CFLAGS) -MMD -MP -c -o $@ $<

$(B)/metadata/%.o: common/ocf/metadata.S $(B)/metadata/%.xml
	$(call say,EMBED,ocf-metadata/$*.xml)
	$(Q)$(CC) -c -DMETADATA_FILE='"$(B)/metadata/$*.xml"' -o $@ $<

fence_documents = $(foreach n,$1 $($1_ALSO),ocf-metadata/$n.xml)
fence_names = $(subst $(empty) $(empty),$(comma),$(strip $1 $($1_ALSO)))
$(FENCES:%=$(B)/metadata/%.o): $(B)/metadata/%.o: common/fence/fence_metadata.S $$(call fence_documents,$$*)
	$(call say,EMBED,ocf-metadata/$*.xml)
	@mkdir -p $(@D)
	$(Q)$(CC) -c -DFENCE_NAMES='$(call fence_names,$*)' -o $@ $<

ocf-metadata/%.xml:
	@echo '$@ is missing; `make metadata` renders it' >&2; exit 1

archive = $(Q)mkdir -p $(@D) && rm -f $@ && $(AR) qcs $@ $^
$(LIBCOMMON): $(call objects,common/*)
	$(call say,AR,$@)
	$(archive)
$(B)/rooms/%.a: $$(call objects,$$(call room,$$*))
	$(call say,AR,$@)
	$(archive)
$(B)/tests/unit/support.a: $(filter-out $(O)/tests/unit/test-%,$(call objects,tests/unit))
	$(archive)

$(AGENTS:%=$(B)/agents/%): $(B)/agents/%: $(O)/common/ocf/agent_main.o $(B)/metadata/%.o $(B)/rooms/%.a $(LIBCOMMON) $(VERSION_O)
	$(call say,LINK,$@)
	@mkdir -p $(@D)
	$(Q)$(link) $^ $(call libs,$($*_PKGS))

$(FENCES:%=$(B)/fence/%): $(B)/fence/%: $(O)/common/fence/fence_main.o $(B)/metadata/%.o $(B)/rooms/%.a $(LIBCOMMON) $(VERSION_O)
	$(call say,LINK,$@)
	@mkdir -p $(@D)
	$(Q)$(link) $^ $(call libs,$($*_PKGS))

fence_of = $(strip $(foreach f,$(FENCES),$(if $(filter $1,$($f_ALSO)),$f)))
$(filter-out $(FENCES:%=$(B)/fence/%),$(FENCE_NAMES:%=$(B)/fence/%)): $(B)/fence/%: $$(B)/fence/$$(call fence_of,$$*)
	$(Q)ln -sf $(<F) $@

daemon_main = $(filter %/$1_main.c,$(DAEMON_MAINS))
daemon_room = $(notdir $(patsubst %/,%,$(dir $(call daemon_main,$1))))
$(DAEMONS:%=$(B)/libexec/%): $(B)/libexec/%: $(O)/$$(basename $$(call daemon_main,$$*)).o \
		$$(call archives,$$(call daemon_room,$$*)) $(LIBCOMMON) $(VERSION_O)
	$(call say,LINK,$@)
	@mkdir -p $(@D)
	$(Q)$(link) $^ $(call libs,$($*_PKGS))

RENDER_OBJECTS := $(patsubst %.c,$(O)/%.o,$(sort $(wildcard ocf-metadata/*.c)))
$(B)/ocf-metadata.a: $(RENDER_OBJECTS)
	$(call say,AR,$@)
	$(archive)
$(RENDERERS): $(B)/render/%: $(RENDER_OBJECTS) $(B)/rooms/%.a $(LIBCOMMON)
	$(call say,LINK,$@)
	@mkdir -p $(@D)
	$(Q)$(link) $^ $(call libs,$(RENDER_PKGS) $($*_PKGS))

# A test is linked only with the rooms whose headers it includes, because each agent defines `agent`.
# A support file of tests/unit is linked before libcommon.a if the test includes its header, so that a
# fake overrides the real function. The others are linked after it.
# It depends on no other room, so that an edit relinks only the tests of its subject.
INCLUDED_DIRS := $(shell grep -sHo '^.include "[^/"]*/' tests/*/*.c | sed 's/.include "//' | uniq)
included_dirs = $(patsubst $1:%/,%,$(filter $1:%,$(INCLUDED_DIRS)))
test_archives = $(call archives,$(filter $(call included_dirs,$1),$(ALL_ROOMS))) \
	$(if $(filter ocf-metadata,$(call included_dirs,$1)),$(B)/ocf-metadata.a) $(LIBCOMMON)
test_libs = $(call test_archives,$1) $(VERSION_O) $(call libs,$(TEST_PKGS))
own_headers = $(shell sed -n 's/^#include "\([^/"]*\)\.h"$$/\1/p' $1)
support = $(patsubst %.c,$(O)/%.o,$(wildcard $(patsubst %,tests/unit/%.c,$(call own_headers,$1))))
$(B)/tests/cluster/rsync-wrong-history: private ALL_LDFLAGS += -Wl,--wrap=lineage_contains,--wrap=lineage_compare
# The simulation's definitions come first, and replace those of the product (tests/simulation/world.h).
SIMULATION_OBJECTS := $(call objects,tests/simulation)
SIMULATION_LDFLAGS := $(SIMULATION_OBJECTS) -Wl,-z,muldefs \
	$(patsubst %,-Wl$(comma)--wrap=%,clock_gettime close fstatat fsync poll signal)
$(B)/tests/unit/test-mysql-simulation: $(SIMULATION_OBJECTS)
$(B)/tests/unit/test-mysql-simulation: private ALL_LDFLAGS += $(SIMULATION_LDFLAGS)
# The simulation with one changed source file, for tests/simulation/mutate.
$(B)/mutants/%: $(B)/mutants/%.c FORCE
	$(Q)$(link) -w $(SIMULATION_LDFLAGS) $< $(O)/tests/unit/test-mysql-simulation.o \
		$(call test_libs,tests/unit/test-mysql-simulation.c)
$(O)/cli/%.o $(O)/readyd/%.o $(O)/tests/%.o: private ALL_CFLAGS += -I.

$(call programs,unit host conformance cluster kernel lab bench): $(B)/%: $(O)/%.o \
		$(B)/tests/unit/support.a $$(call test_archives,$$*.c) | $(VERSION_O)
	$(call say,LINK,$@)
	@mkdir -p $(@D)
	$(Q)$(link) $< $(if $(filter tests/unit/%,$*),$(call support,$*.c)) \
		-Wl,--start-group $(call test_libs,$*.c) $(B)/tests/unit/support.a -Wl,--end-group

# Built without sanitizers, because the agents' children load them too.
$(B)/tests/preload/ipvs.so: $(wildcard common/base/*.h common/lvs/*.h) common/net/netlink.h \
	$(patsubst %,common/%.c,$(addprefix base/,buf file hash inet line num) lvs/ipvs lvs/ipvs_message lvs/ipvs_text net/netlink)
$(B)/tests/preload/ipvs.so: PRELOAD_FLAGS := -fvisibility=hidden -ffunction-sections -Wl,--gc-sections,-z,defs
$(filter-out %/ipvs.so,$(PRELOADS)): $(B)/flags
$(PRELOADS): $(B)/%.so: %.c
	$(call say,CC,$<)
	@mkdir -p $(@D)
	$(Q)$(CC) -std=gnu23 $(ZERO_PADDING) -Icommon -D_GNU_SOURCE $(WARNINGS) -O2 -g -shared -fPIC -Wl,-z,now $(PRELOAD_FLAGS) -o $@ $(filter %.c,$^)

$(FUZZ:%=$(B)/tests/fuzz/%): $(B)/%: $(O)/%.o $(O)/tests/fuzz/replay.o $$(call test_archives,$$*.c) | $(VERSION_O)
	$(call say,LINK,$@)
	@mkdir -p $(@D)
	$(Q)$(link) $< $(O)/tests/fuzz/replay.o $(call test_libs,$*.c)

$(FUZZ:%=$(B)/%): $(B)/%: $(O)/tests/fuzz/%.o $$(call test_archives,tests/fuzz/$$*.c) | $(VERSION_O)
	$(call say,LINK,$@)
	$(Q)$(link) -fsanitize=fuzzer $< $(call test_libs,tests/fuzz/$*.c)

.SECONDARY:
-include $(wildcard $(foreach d,*/*.d */*/*.d */*/*/*.d,$(O)/$d))
