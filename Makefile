# One makefile for the whole tree; nothing is written outside build/ (and the tool cache of deploy/local).
#
#   BUILD=dir     where outputs go (default build)
#   SAN=a,b       sanitizers: address,undefined or thread
#   MODE=debug    no optimisation
#   CC=clang-22   another compiler (its own variant folder)
#   WERROR=       do not stop at warnings
#   V=1           show commands
#   -j1           one job at a time, instead of one for each core
SHELL   := /bin/bash
comma   := ,
space   := $(subst ,, )
BUILD   ?= build
VARIANT := $(if $(SAN),san-$(subst $(comma),-,$(SAN)),$(or $(MODE),release))$(if $(findstring clang,$(CC)),-clang)
B       := $(BUILD)/$(VARIANT)
Q       := $(if $(V),,@)
export PATH := $(shell . deploy/local/env.sh; echo "$$PATH")
# The scripts behind these targets run make themselves, with their own numbers of jobs. Nothing may be built beside clean.
SERIAL_GOALS := test e2e try demo up bench bench-prepare dist dist-images release push clean
ifeq ($(MAKELEVEL)$(filter $(SERIAL_GOALS),$(MAKECMDGOALS)),0)
MAKEFLAGS += -j$(shell nproc)
endif
define newline


endef

# Linux limits a command to 128 KiB, so a list of files that grows with the tree is passed in a file.
# $(call listed,WORDS[,SUFFIX]) writes each word on a line of a file for the current target, and expands to that file's name.
listed  = $(shell mkdir -p $B/lists)$(file >$(list)$2,$(subst $(space),$(newline),$(strip $1)))$(list)$2
list    = $B/lists/$(subst /,-,$(@:$B/%=%))
objects = @$(call listed,$(filter %.o,$^))
count   = awk -f hack/listed.awk -f hack/count.awk -v list=$(call listed,$(filter %.log,$^))

# Other names of apictl: as plugins of kubectl, and that of the first original client.
PLUGINS  := kubectl-apim kubectl-add kubectl-update apimcli
SERVICES := security-svc ratelimit-svc endpoint-svc api-svc builder-svc watcher
LIBS     := base json yaml x509 api conf msg plan http kube bus svc
PORTAL   := web core keys token project people mail rest identity usage site

# What another clone or variant compiled alike is used again. Debug information is relative to the top of the tree.
COMPILE   = $(CCACHE) $(CC)
CCACHE   := $(shell command -v ccache)

# By default, char is signed on amd64 and unsigned on arm64, so the tests of one would not cover the other.
STD    := -std=c23 -D_GNU_SOURCE -funsigned-char
WARN   := -Wall -Wextra -Wpedantic -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wold-style-definition \
          -Wwrite-strings -Wpointer-arith -Wcast-qual -Wundef -Wvla -Wformat=2 -Wimplicit-fallthrough -Wswitch-enum \
          -Wnull-dereference
CONV   := -Wconversion
WERROR ?= -Werror
OPT    := $(if $(filter debug,$(MODE)),-O0,$(if $(SAN),-O1,-O2))
HARDEN := -g -fno-common -fstack-protector-strong -fstack-clash-protection -fPIC \
          $(if $(SAN)$(filter debug,$(MODE)),,-D_FORTIFY_SOURCE=2 -ftrivial-auto-var-init=zero)
SANFLAGS := $(if $(SAN),-fsanitize=$(SAN) -fno-sanitize-recover=all -fno-omit-frame-pointer)
ALL_CFLAGS = $(STD) $(WARN) $(WERROR) $(OPT) $(HARDEN) $(SANFLAGS) $(CFLAGS) -ffile-prefix-map=$(CURDIR)=. -I. -I$B/gen -MMD -MP
ALL_LDFLAGS := -pie -Wl,-z,relro,-z,now,-z,noexecstack,--as-needed $(SANFLAGS)

# What each layer may see; everything else is compiled without these include paths.
pc = $(shell pkg-config --cflags $1 2>/dev/null | sed 's/-I/-isystem /g')
pkg_of = $(PKG_$(subst $(space),/,$(wordlist 1,2,$(subst /, ,$(dir $1)))))
PKG_lib/json    := $(call pc,libcjson)
PKG_lib/base    := $(call pc,libcrypto)
PKG_lib/yaml    := $(call pc,yaml-0.1)
PKG_lib/x509    := $(call pc,libcrypto)
PKG_lib/msg     := $(call pc,libprotobuf-c)
PKG_lib/http    := $(call pc,libcurl)
PKG_lib/kube    := $(call pc,libcurl libcrypto)
PKG_lib/bus     := $(call pc,libnats)
PKG_lib/svc     := $(call pc,libmicrohttpd)
PKG_portal/web  := $(call pc,libmicrohttpd)
PKG_portal/project := $(call pc,libzip)
PKG_portal/keys := $(call pc,libcrypto)
PKG_portal/token := $(call pc,libcrypto expat)
PKG_gateway/core := $(call pc,libcrypto expat)
PKG_gateway/hook := $(call pc,lua5.4)
PKG_gateway/schema := $(call pc,libpcre2-8)
LDLIBS      := $(shell pkg-config --libs libcurl libcrypto libssl libcjson yaml-0.1 libprotobuf-c libnats libmicrohttpd libzip lua5.4 expat zlib libpcre2-8 2>/dev/null) -lm -lpthread
CORE_LDLIBS := $(shell pkg-config --libs libcrypto libcjson yaml-0.1 lua5.4 expat zlib libpcre2-8 2>/dev/null) -lm

# A component's sources are in its folder and in the sub-folders of that.
folders = $(foreach f,$1,$(or $(wildcard $f),$(error the folder $f does not exist: correct its name in the makefiles)))
below   = $(sort $(shell find $(call folders,$1) -name '$2'))
src     = $(filter-out %/main.c,$(call below,$1,*.c))
obj     = $(patsubst %.c,$B/obj/%.o,$1)
lib_obj := $(call obj,$(foreach l,$(LIBS),$(call src,lib/$l))) $B/gen/proto/bus.pb-c.o
# The compiler, the gateway's core and what they stand on: no network code is linked into them.
pure_obj := $(call obj,$(foreach l,base json yaml x509 api,$(call src,lib/$l)) $(foreach d,compiler gateway/core gateway/hook gateway/schema,$(call src,$d)))
# Manifests without a cluster: the pure parts of three services, and the libraries below them.
check_obj := $(call obj,$(filter-out %/observe.c %/initial.c %/scrape.c,$(foreach d,cli/manifests api-svc security-svc ratelimit-svc,$(call src,$d))))
decision_obj := $(call obj,$(foreach l,conf msg plan,$(call src,lib/$l))) $B/gen/proto/bus.pb-c.o
# What the portal decides; portal/server is the process around it.
portal_obj := $(call obj,$(foreach d,$(PORTAL),$(call src,portal/$d)))

.PHONY: all
all: services tools ## build everything: services, apictl, toolkit, gateway
services: $(SERVICES:%=$B/bin/%) $B/bin/portal-svc $B/bin/portal-launcher $B/bin/bus-access
tools: $B/bin/apictl $(PLUGINS:%=$B/bin/%) $B/man/apictl.1 $B/bin/toolkit gateway
.PHONY: services tools gateway toolchain
toolchain:
	$(Q)deploy/local/toolchain.sh

$B/libcore.a: $(lib_obj)
	$(Q)rm -f $@ && $(AR) rcs $@ $(objects)
$B/libgateway.a: $(pure_obj)
	$(Q)rm -f $@ && $(AR) rcs $@ $(objects)

$B/obj/%.o: %.c | $B/gen/proto/bus.pb-c.h toolchain
	@mkdir -p $(@D)
	@echo "  CC   $<"
	$(Q)$(COMPILE) $(ALL_CFLAGS) $(if $(filter tests/%,$<),,$(CONV)) $(call pkg_of,$<) $(if $(filter tests/%,$<),$(TEST_CFLAGS)) -c $< -o $@

$B/gen/proto/%.pb-c.c $B/gen/proto/%.pb-c.h: proto/%.proto
	@mkdir -p $(@D)
	$(Q)protoc-c --c_out=$B/gen $<
$B/gen/proto/%.pb-c.o: $B/gen/proto/%.pb-c.c | toolchain
	$(Q)$(COMPILE) $(STD) $(OPT) -g -fPIC $(SANFLAGS) -I$B/gen -c $< -o $@

# The program $1 is main.c plus the rest of the folder $2; the rest is what its tests link.
define program
$B/bin/$1: $B/obj/$2/main.o $$(call obj,$$(call src,$2)) $B/libcore.a $B/libgateway.a
	@mkdir -p $$(@D)
	@echo "  LD   $$@"
	$$(Q)$$(CC) $$(ALL_LDFLAGS) $$(objects) $B/libcore.a $B/libgateway.a $B/libcore.a -o $$@ $$(LDLIBS)
endef
$(foreach p,$(SERVICES) bus-access,$(eval $(call program,$p,$p)))
$(eval $(call program,portal-svc,portal/server))
$(eval $(call program,portal-launcher,portal/launcher))
$(eval $(call program,apictl,cli/apictl))
$B/bin/portal-svc: $(portal_obj)
$B/bin/portal-launcher: $(call obj,portal/server/nginx_lock.c)
$B/bin/apictl $B/static/apictl: $(check_obj) $(call obj,$(call src,portal/project) $(addprefix portal/core/,catalog.c entry.c identity.c indexer.c override.c override_annotations.c))
# deploy/dist/apictl.sh builds STATIC_LIBRARIES. lib/bus/tls_guard.c wraps the functions in STATIC_WRAPPED.
STATIC_WRAPPED := SSL_set_fd SSL_read SSL_write SSL_get_error
$B/static/apictl: $(call obj,$(call below,cli/apictl,*.c) deploy/dist/static.c) $B/libcore.a $B/libgateway.a $(STATIC_LIBRARIES)
	@mkdir -p $(@D)
	@echo "  LD   $@"
	$(Q)$(CC) -static -s $(objects) $B/libcore.a $B/libgateway.a $B/libcore.a -o $@ $(STATIC_LIBRARIES) \
		$(STATIC_WRAPPED:%=-Wl,--wrap=%) -lssl -lcrypto -lz -lzstd -lyaml -llua5.4 -lprotobuf-c -lexpat -lpcre2-8 -lm

$(PLUGINS:%=$B/bin/%): $B/bin/apictl
	$(Q)ln -sf apictl $@
$B/man/apictl.1: $B/bin/apictl
	@mkdir -p $(@D)
	$(Q)$< manual >$@

$B/bin/toolkit: $(call obj,$(call below,cli/toolkit,*.c)) $(check_obj) $(decision_obj) $B/libgateway.a
	@mkdir -p $(@D)
	@echo "  LD   $@"
	$(Q)$(CC) $(ALL_LDFLAGS) $(objects) $B/libgateway.a -o $@ $(CORE_LDLIBS) -lprotobuf-c

include gateway/nginx/module.mk

$B/bin/gateway-local: $(call obj,$(call below,cli/gateway-local,*.c) gateway/launcher/settings.c) $(check_obj) $(decision_obj) $B/libgateway.a
	@mkdir -p $(@D)
	@echo "  LD   $@"
	$(Q)$(CC) $(ALL_LDFLAGS) $(objects) $B/libgateway.a -o $@ $(CORE_LDLIBS) -lprotobuf-c

# ---- tests: tests/unit mirrors the tree ----
# One program has all test files of a kind; each file runs in a process of its own (tests/runner.c).
LINK_TEST := $(CC) $(ALL_LDFLAGS)
TEST_CFLAGS := -Wno-conversion -Wno-missing-prototypes $(call pc,cmocka)
UNIT        := $(call below,tests/unit,*.c)
GOLDEN      := tests/golden/golden.c
INTEGRATION := $(call below,tests/integration,*.c)
support_obj := $(call obj,$(wildcard tests/support/*.c) $(call src,tests/support/gateway))
service_obj := $(call obj,$(foreach s,$(SERVICES) portal/server bus-access cli/apictl cli/toolkit cli/manifests,$(call src,$s))) $(portal_obj)

# What main is called in a test file; tests/runner.c calls it.
$(call obj,$(UNIT) $(GOLDEN) $(INTEGRATION)): ALL_CFLAGS += -Dmain=$(subst .,_,$(subst -,_,$(subst /,_,$<)))
$(call obj,$(UNIT) $(GOLDEN) $(INTEGRATION)): tests/runner.c
# Optimising a test file takes longer than running it. The code under test is still optimised.
$(call obj,$(UNIT) $(INTEGRATION)): TEST_CFLAGS += -O0 -U_FORTIFY_SOURCE

$B/tests/unit-tests: $(call obj,$(UNIT) $(GOLDEN) $(call src,tests/support/released) $(filter-out %/main.c %/keys.c %/log.c,$(wildcard tests/sim/*.c)))
# With sanitizers, the keys that this file keeps would hide leaks.
ifeq ($(SAN),)
$B/tests/unit-tests: $B/obj/tests/sim/keys.o
$B/tests/unit-tests: LINK_TEST += -Wl,--wrap=PEM_read_bio_PUBKEY
endif
$B/tests/integration-tests: $(call obj,$(INTEGRATION) $(GOLDEN))
$B/tests/unit-tests $B/tests/integration-tests: $B/obj/tests/runner.o $(support_obj) $(gateway_test_obj) $(service_obj) $B/libcore.a $B/libgateway.a
	@mkdir -p $(@D)
	@echo "  LD   $@"
	$(Q)$(LINK_TEST) -Wl,--export-dynamic-symbol='tests_*',--export-dynamic-symbol=watcher_main \
		$(objects) $B/libcore.a $B/libgateway.a $B/libcore.a -o $@ $(LDLIBS) -lcmocka

# A log is the result of a check: see hack/check.sh. With T=text only those tests run whose file or name has the text.
with_matching_test := $(if $T,$(shell grep -rlE --include='*.c' '^static void \w*$T\w*.(void \*\*|$$)' tests))
matching = $(if $T,$(sort $(foreach f,$1,$(if $(findstring $T,$f),$f)) $(filter $(with_matching_test),$1)),$1)
some := $(if $T,.some)
UNIT_LOGS   := $(patsubst %,$B/%$(some).log,$(call matching,$(UNIT)))
GOLDEN_LOGS := $(GOLDEN:%=$B/%$(some).log)

# What these tests read, folders included: they change when a file comes or goes.
$(UNIT_LOGS): $(shell find tests/data tests/golden/toolkit tests/released deploy/crds deploy/controller-configs deploy/samples)
$(filter %/test_subject.c.log,$(UNIT_LOGS)): deploy/bus/nats.conf $(wildcard */main.c) portal/server/main.c
$B/tests/unit/docs/test_reference.c.log: $(addprefix docs/reference/,keys.md variables.md commands.md)
$B/tests/unit/lib/api/test_tables.c.log: docs/reference/fields.md
$B/tests/unit/compiler/setting/test_table.c.log: $(wildcard docs/reference/*.md)
$B/tests/unit/api-svc/workload/test_balancer.c.log: docs/reference/api.md
$(GOLDEN_LOGS): $(shell find $(wildcard tests/golden/*-svc))
$(GOLDEN_LOGS): $B/tests/unit-tests
ifeq ($(filter check unit,$(MAKECMDGOALS)),check)
# make check repeats a test only after a change in its own file, in the fixtures, or below the folder that it mirrors.
tested_obj := $(service_obj) $(lib_obj) $(pure_obj) $(gateway_test_obj)
mirrored = $(filter $(patsubst tests/unit/%,$B/obj/%,$(dir $1))%,$(tested_obj))
$(foreach t,$(UNIT),$(eval $B/$t$(some).log: $(call obj,$t) $(support_obj) $(call mirrored,$t)))
else
$(UNIT_LOGS): $B/tests/unit-tests
endif
$(UNIT_LOGS) $(GOLDEN_LOGS): $B/%$(some).log: | $B/tests/unit-tests
	@hack/check.sh $@ $(EMULATOR) $B/tests/unit-tests $* $T

.PHONY: unit-program unit golden golden-update $(if $T,$(UNIT_LOGS) $(GOLDEN_LOGS))
unit-program: $B/tests/unit-tests
# The longest tests start first, so that the others run beside them.
unit: $(filter $B/tests/unit/released/%,$(UNIT_LOGS)) $(UNIT_LOGS) ## unit tests; all run again after an edit of linked code (T=text: only those whose file or name has the text)
golden: $(GOLDEN_LOGS) ## what the services decide, compared with tests/golden/<service>/<case>
unit golden:
	$(Q)$(count) -v all=1
golden-update: $B/tests/unit-tests ## write what they and the toolkit make of it to tests/golden and docs/reference: review it like code
	$(Q)for test in $(GOLDEN) $$(grep -rl --include='*.c' golden_file tests/unit | sort); do \
		GOLDEN_UPDATE=1 $< $$test >$B/golden-update.log || { cat $B/golden-update.log; exit 1; }; done

include tests/tests.mk

# ---- the manual ----
BUILD_SITE := build/tools/mkdocs/bin/python -B -m mkdocs build
.PHONY: docs
docs: | build/tools/mkdocs ## the manual as a site with a search: open build/site/index.html
	$(Q)$(BUILD_SITE)

# ---- rules that programs check ----
ifneq ($(filter lint% format check%,$(MAKECMDGOALS)),)
include hack/rules.mk
endif

# ---- what people call ----
.PHONY: check lint sanitize test try try-stop demo up down
check: all $(UNIT_LOGS) $(GOLDEN_LOGS) $(RULE_LOGS) ## what to run every few minutes: the unit tests of the changed folders, golden tests, rules and linters
	$(Q)$(no_history) $(count)
lint: $(RULE_LOGS) ## rules and linters alone
	$(Q)$(no_history) $(count)
format: ## format C, JavaScript, CSS and Python as make lint expects
sanitize: ## unit and golden tests with AddressSanitizer and UndefinedBehaviorSanitizer
	$(Q)$(MAKE) --no-print-directory SAN=address,undefined unit golden
test: ## unit and golden tests, the simulation, real servers, a cluster (FULL="parts", RESUME=1: see HACKING.md)
	$(Q)tests/run.sh
try: ## a first look without a cluster: the gateway with a sample API on this machine (API=FOLDER: with your manifests)
	$(Q)B=$B hack/try.sh
try-stop: ## stop what make try started
	$(Q)hack/try.sh stop
demo: ## a cluster, the operator, a managed API, a secured answer
	$(Q)hack/demo.sh
up: ## the same up to the running operator, with metrics-server and the NATS CLI
	$(Q)hack/up.sh
down: ## stop the local cluster; installed packages, kernel modules and images are kept
	$(Q)deploy/local/down.sh

# ---- benchmarks: bench/README.md ----
$B/bench/past: $(call obj,bench/growth/past.c tests/access/installation/portal.c $(call src,portal/server)) $(portal_obj)
$B/bench/bus-gateway: $(call obj,bench/bus/gateway.c) $(usage_obj)
$B/bench/past $B/bench/bus-gateway: $B/libcore.a $B/libgateway.a
	@mkdir -p $(@D)
	$(Q)$(LINK_TEST) $(objects) $B/libcore.a $B/libgateway.a $B/libcore.a -o $@ $(LDLIBS)

.PHONY: bench bench-prepare
bench: ## measure the published tables, in about an hour (SECTIONS=names: only those; OLD=checkout: beside an earlier version)
	$(Q)bench/run.sh $(SECTIONS)
bench-prepare: ## download and build what make bench needs
	$(Q)bench/run.sh --prepare

# ---- packages: docs/how-to/build-the-packages.md ----
DIST := $(BUILD)/dist
with_cosign = $(if $(COSIGN_KEY),deploy/local/counterparts.sh cosign && PATH=$(CURDIR)/build/tools/cosign/bin:$$PATH)
ARCHITECTURES ?= amd64 arm64
export ARCHITECTURES
.PHONY: dist dist-images push release
dist: dist-images ## the archive of images, the Helm chart, quickstart.sh, and apictl as one file, in build/dist
	$(Q)for arch in $(ARCHITECTURES); do deploy/dist/apictl.sh $$arch $(DIST) || exit; done
dist-images:
	$(Q)deploy/local/preflight.sh packages && deploy/dist/tools.sh && deploy/local/toolchain.sh
	$(Q)for arch in $(ARCHITECTURES); do deploy/dist/debian.sh $$arch && \
		deploy/dist/compile.sh $$arch services gateway build/$$arch/release/bin/apictl || exit; done
	$(Q)deploy/dist/images.sh $(DIST)
	$(Q)deploy/dist/chart.sh $(DIST)/apim-images/digests.yaml $(DIST)
release: dist ## the same in build/publish, with lists of components and checksums; COSIGN_KEY=FILE signs them
	$(Q)$(with_cosign) deploy/dist/release.sh $(DIST) $(BUILD)/publish
push: ## build all images and the chart, and push the images to REGISTRY=registry.example/apim
	$(if $(REGISTRY),,$(error REGISTRY is missing: run make push REGISTRY=registry.example/apim))
	$(Q)$(MAKE) --no-print-directory dist-images
	$(Q)$(with_cosign) $(DIST)/apim-images/push.sh '$(REGISTRY)'

.PHONY: help clean messages
messages: ## list every condition, event, error and log line in the sources (IN=paths: only there)
	$(Q)hack/messages.py $(IN)
help: ## this list
	@grep -hE '^[a-z0-9-]+:.*## ' $(MAKEFILE_LIST) | sed 's/:.*## /\t/' | expand -t 18
clean: ## remove what make built (not the cluster: make down)
	$(Q)rm -rf $B
# Without these two, make searches its built-in rules for a way to create each list of dependencies.
.SUFFIXES:
%.d: ;
.DELETE_ON_ERROR:
.SECONDARY:
-include $(shell find $B -name '*.d' 2>/dev/null)
