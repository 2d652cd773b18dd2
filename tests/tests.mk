# ---- integration: against real servers, started and stopped by tests/integration/support/with-*.sh ----
# Every test file has servers of its own, so any number of them can run at once.
# PART=name: only the tests with a comment "full (name): why"; PART=every-change: the others.
# On a line of its own, the comment marks its whole file, apart from the functions that have their own.
of_part = $(if $(PART),$(filter $(shell grep -rE $(if $(filter every-change,$(PART)),-L '^..? full [(].*[)]:',-l ' full [(]$(PART)[)]:') tests/integration),$1),$1)
integration_c  := $(patsubst %,$B/%.log,$(call matching,$(call of_part,$(INTEGRATION))))
# make try runs the ordinary build only, and sanitized programs exceed the limits of memory.
integration_sh := $(patsubst %,$B/%.log,$(call matching,$(filter-out $(if $(SAN),%/test_try.sh %/test_portal_growth.sh),$(call of_part,$(call below,tests/integration,test_*.sh)))))
.PHONY: integration $(integration_c) $(integration_sh)
integration: $(integration_sh) $(integration_c) ## tests against a real API server and message bus (T=text: as for unit)
	$(Q)$(count) -v all=1
$B/tests/integration/lib/kube/%: servers := apiserver
$B/tests/integration/lib/bus/%: servers := nats
$B/tests/integration/watcher/%: servers := apiserver nats
$(integration_c): $B/%.log: $B/tests/integration-tests
	@hack/check.sh $@ $(servers:%=tests/integration/support/with-%.sh) $< $* $T
$(integration_sh): $B/%.log: services $B/bin/apictl
	@hack/check.sh $@ env APICTL=$B/bin/apictl $*
$B/tests/integration/deploy/test_kstatus.sh.log $B/tests/integration/operator/test_modes.sh.log: $B/tests/integration-tests
$B/tests/integration/portal/test_portal_growth.sh.log: gateway $B/bin/toolkit $B/bench/past
$B/tests/integration/builder-svc/test_direct.sh.log: $B/bin/toolkit
$B/tests/integration/builder-svc/test_proof_pipe.sh.log $B/tests/integration/hack/test_run.sh.log $B/tests/integration/cli/apictl/test_top.sh.log $B/tests/integration/deploy/test_alerts.sh.log: gateway
$B/tests/integration/cli/toolkit/test_pipelines.sh.log $B/tests/integration/cli/toolkit/test_diff.sh.log $B/tests/integration/hack/test_try.sh.log $B/tests/integration/portal/test_portal_gateway.sh.log $B/tests/integration/portal/test_portal_billing.sh.log $B/tests/integration/portal/test_devportal.sh.log: gateway $B/bin/toolkit

# What tests use that others wrote.
build/tools/moto build/tools/jsonwebtoken build/tools/keycloak build/tools/smtp build/tools/axe build/tools/markdown-it build/tools/generator build/tools/linters build/tools/eslint build/tools/mkdocs build/tools/helm build/tools/opa build/tools/oauth2-proxy build/tools/clients build/tools/gateway-api build/tools/promtool build/tools/schemathesis: build/tools/%:
	$(Q)deploy/local/counterparts.sh $*
.PHONY: test-libraries
test-libraries:
	$(Q)deploy/local/counterparts.sh $@
$(integration_sh) sign-in docs-search versions argocd e2e conformance access access-servers: | test-libraries
$B/tests/integration/builder-svc/registry/test_client.c.log: | build/tools/moto
$B/tests/integration/hack/test_rules.sh.log: | build/tools/eslint
$B/tests/integration/portal/test_portal_mail.sh.log: | build/tools/smtp
$B/tests/integration/portal/test_devportal.sh.log: | build/tools/axe build/tools/markdown-it
$B/tests/integration/operator/test_modes.sh.log: | build/tools/gateway-api
$B/tests/integration/deploy/test_alerts.sh.log: | build/tools/promtool
$B/tests/integration/deploy/test_outages.sh.log: gateway $B/bin/toolkit | build/tools/promtool
$B/tests/integration/deploy/test_packages.sh.log $B/tests/integration/deploy/test_quickstart.sh.log $B/tests/integration/deploy/test_manual.sh.log: | build/tools/helm
$B/tests/integration/deploy/test_chart.sh.log: | build/tools/helm build/tools/gateway-api
$B/tests/integration/operator/test_subscribers.sh.log: build/examples/wait | build/tools/clients
build/examples/wait: $(wildcard examples/events/wait/*.go examples/events/wait/go.*)
	$(Q)deploy/local/go.sh && . deploy/local/env.sh && cd examples/events/wait && CGO_ENABLED=0 go build -trimpath -gcflags=all=-dwarf=false -buildvcs=false -o $(CURDIR)/$@ .

.PHONY: sign-in
sign-in: services | build/tools/keycloak ## people of two realms of Keycloak at the portal
	$(Q)APICTL=$B/bin/apictl tests/integration/portal/keycloak.sh

portal_browser := $(patsubst %,$B/%.log,$(call matching,$(patsubst %,tests/integration/portal/%.sh,visitor first_call try_it plans decisions keys clients customers)))
.PHONY: portal-browser $(portal_browser)
portal-browser: $(portal_browser) ## the portal in Chromium: visitor, first call, Try it, plans and teams, decisions, keys, customers, samples and a generated client (T=text)
	$(Q)$(count) -v all=1
$B/tests/integration/portal/customers.sh.log: | build/tools/keycloak build/tools/smtp
$B/tests/integration/portal/decisions.sh.log: | build/tools/smtp
$(portal_browser): $B/%.log: services gateway $B/bin/toolkit $B/bin/apictl | test-libraries build/tools/axe build/tools/markdown-it build/tools/generator
	@deploy/local/go.sh && . deploy/local/env.sh && PATH=$$(go env GOROOT)/bin:$$PATH GOCACHE=$$(go env GOCACHE) hack/check.sh $@ env APICTL=$B/bin/apictl $*

.PHONY: docs-search
docs-search: docs ## the search of the manual's site, in Chromium
	$(Q)tests/site_search.py build/site

.PHONY: versions
versions: services $B/bin/apictl $B/tests/integration-tests | build/tools/gateway-api ## the services against the oldest and the newest API server
	$(Q)tests/integration/operator/versions.sh

.PHONY: argocd
argocd: services $B/bin/apictl ## the Applications of the manual, with Argo CD
	$(Q)deploy/local/counterparts.sh helm helm3 argocd
	$(Q)APICTL=$B/bin/apictl tests/integration/deploy/argocd.sh

.PHONY: leaks
leaks: services ## every service under valgrind
	$(Q)B=$B tests/integration/operator/leaks.sh

# ---- fuzzing: make fuzz T=stream TIME=60; a fuzzer is tests/fuzz/*/fuzz_<name>.c, its corpus tests/fuzz/corpus/<name>/ ----
FUZZ_SOURCES := $(wildcard tests/fuzz/*/fuzz_*.c)
FUZZERS := $(patsubst fuzz_%.c,%,$(notdir $(FUZZ_SOURCES)))
FUZZ    := $(or $T,$(FUZZERS))
TIME    ?= 60
CHANCE  ?= 0
F       := $(BUILD)/fuzz

.PHONY: fuzz fuzz-build $(FUZZ:%=fuzz-%)
fuzz: $(FUZZ:%=fuzz-%) ## run fuzzers (T=name, default all) for TIME seconds each (CHANCE=n: the same again)
fuzz-build:
	$(Q)$(MAKE) --no-print-directory BUILD=$F CC=clang-22 SAN=fuzzer-no-link,address,undefined WERROR= $(FUZZ:%=$F/fuzz_%)
$(FUZZ:%=fuzz-%): fuzz-%: fuzz-build
	@mkdir -p $F/corpus/$*
	$(Q)$F/fuzz_$* -max_total_time=$(TIME) -seed=$(CHANCE) -timeout=20 -rss_limit_mb=2048 -print_final_stats=1 \
		$(addprefix -dict=,$(wildcard tests/fuzz/*/$*.dict)) -artifact_prefix=$F/$*- $F/corpus/$* $(wildcard tests/fuzz/corpus/$*)
	@printf '\nok - fuzzer $* found nothing in $(TIME) s\n' # another fuzzer may have begun a line

$(foreach s,$(FUZZ_SOURCES),$(eval $(BUILD)/$(basename $(notdir $s)): $(call obj,$s)))
$(FUZZERS:%=$(BUILD)/fuzz_%): $(service_obj) $B/libcore.a $B/libgateway.a
	$(Q)$(LINK_TEST) -fsanitize=fuzzer $(objects) $B/libcore.a $B/libgateway.a $B/libcore.a -o $@ $(LDLIBS)
$(BUILD)/fuzz_cr: $B/obj/tests/support/plan_json.o

# Those who compare with somebody else's opinion. libjansson has functions of the same names as lib/json.
$(BUILD)/fuzz_signature: LDLIBS += -lcjose -ljansson -Wl,--exclude-libs,ALL
$(BUILD)/fuzz_target: $(NGINX_TREE)/objs/ngx_auto_config.h
$B/obj/tests/fuzz/gateway/fuzz_target.o: TEST_CFLAGS += -Wno-pedantic -Wno-undef $(NGINX_INC)
$B/obj/tests/fuzz/gateway/fuzz_target.o: | $(NGINX_TREE)/objs/ngx_auto_config.h

# ---- end to end: scenarios on a running cluster with the operator, tests/e2e/*/NN-name.sh; make e2e E2E=02 for one ----
$B/tests/e2e/load: $B/obj/tests/e2e/load.o $B/libcore.a
	@mkdir -p $(@D)
	$(Q)$(LINK_TEST) $^ -o $@ $(LDLIBS) -lpthread

.PHONY: e2e
e2e: $B/tests/e2e/load $B/bin/apictl ## the scenarios on the running cluster (E2E=pattern)
	$(Q)B=$B tests/e2e/run.sh $(E2E)

# ---- conformance: a real gateway on free ports, byte by byte; make conformance CASES=pattern ----
.PHONY: conformance
conformance: gateway $B/bin/toolkit | $(if $(filter every-change,$(PART)),,build/tools/opa build/tools/jsonwebtoken) $(if $(findstring keycloak,$(CASES)),build/tools/keycloak) $(if $(findstring oauth2_proxy,$(CASES)),build/tools/oauth2-proxy) ## what clients of a gateway see, raw sockets and signals included (CASES=text: only matching tests)
	$(Q)tests/conformance/run.sh $B '$(CASES)' $(PART:%=--part=%)

# ---- simulation: the operator in one process, on a cluster and a bus in memory; SEED=n make sim tells one line by line ----
SEEDS ?= 2000
FROM  ?= 1
SIM   := $B/tests/sim/sim
$(SIM): LINK_TEST += -Wl,--wrap=PEM_read_bio_PUBKEY
$(SIM): $(call obj,$(wildcard tests/sim/*.c)) $(call obj,tests/support/store.c tests/support/fields.c) $(service_obj) $B/libcore.a $B/libgateway.a
	@mkdir -p $(@D)
	$(Q)$(LINK_TEST) $(objects) $B/libcore.a $B/libgateway.a $B/libcore.a -o $@ $(LDLIBS)

.PHONY: sim-program sim soak
sim-program: $(SIM)
sim: $(SIM) ## the operator in memory: crashes, lost messages, failing calls (SEED=n: one of them, told)
	$(Q)$(if $(SEED),$< --seed $(SEED) $(SCRIPT:%=--script %) --trace,$< --named tests/sim/seeds && $< --seeds $(SEEDS) --from $(FROM))
soak: $(SIM) ## the same with 200 APIs, for one in 500 of SEEDS=n seeds from FROM=n
	$(Q)$< --seeds $$((($(SEEDS) + 499) / 500)) --from $(FROM) --apis 200 --edits 400 --pace-ms 500

# ---- access: histories of APIs, subscriptions and credentials, compared with a model (tests/access/README.md) ----
ACCESS := $B/tests/access/installation
$(ACCESS): $(call obj,$(wildcard tests/access/installation/*.c) $(addprefix tests/support/,memory.c store.c fields.c) \
		$(call src,api-svc security-svc portal/server)) $(portal_obj) $B/libcore.a $B/libgateway.a
	@mkdir -p $(@D)
	$(Q)$(LINK_TEST) $(objects) $B/libcore.a $B/libgateway.a $B/libcore.a -o $@ $(LDLIBS)

.PHONY: access access-servers
access: $(ACCESS) ## who may see and call an API after HISTORIES=n generated histories, from seed FROM=n
	$(Q)python3 -B tests/access/run.py $B --file tests/access/histories.txt --histories $(or $(HISTORIES),30) --first-seed $(FROM)
	$(Q)python3 -B tests/access/run.py $B --members --file tests/access/histories.txt --histories $(or $(HISTORIES),5) --first-seed $(FROM)
access-servers: $(ACCESS) services gateway $B/bin/toolkit $B/bin/apictl ## the same against real servers
	$(Q)APICTL=$B/bin/apictl tests/access/servers.sh --histories $(or $(HISTORIES),30) --first-seed $(FROM)
