# ---- rules that programs check ----
# Each result is a log of hack/check.sh. Files that git does not know yet are checked too, unless it ignores them.
files = $(wildcard $(shell git ls-files -co --exclude-standard -- $1))
SOURCES := $(or $(call files,'*.[ch]'),$(error git ls-files lists no sources))
SCRIPTS := $(call files,'*.sh' .ci/run deploy/local/kubectl)
HEADERS := $(call below,lib *-svc watcher bus-access portal compiler gateway/core gateway/hook gateway/schema gateway/shared cli,*.h)

# clang-tidy, ruff and mypy check only files added since this commit: older files are not rewritten for them.
ADDED_SINCE := 687bd54
# An old file that was edited and then moved looks new in one diff, so moves are followed commit by commit.
OLD := $(shell { git ls-tree -r --name-only $(ADDED_SINCE) && git log --reverse -M --diff-filter=R --name-status --format= $(ADDED_SINCE)..; } 2>/dev/null | \
	awk -F '\t' '(NF == 1 || $$2 in old) && $$NF ~ /\.(c|h|py)$$/ { old[$$NF]; print $$NF }')
added = $(filter-out $(OLD),$(shell git diff -M --diff-filter=A --name-only $(ADDED_SINCE) -- $1 2>/dev/null)) $(shell git ls-files -o --exclude-standard -- $1)
no_history = git cat-file -e $(ADDED_SINCE)^{commit} 2>/dev/null || echo "clang-tidy, ruff and mypy checked only files that git does not \
	know: this clone has no commit $(ADDED_SINCE); 'git fetch --unshallow' gets it";
ADDED_C  := $(strip $(call added,'*.c'))
ADDED_H  := $(strip $(call added,'*.h'))
ADDED_PY := $(strip $(call added,'*.py'))

# The linters' successes are shared by all clones: see hack/lint/run.py. "make lint LINT_CACHE=" ignores them.
ifeq ($(origin LINT_CACHE),undefined)
LINT_CACHE := $(shell . deploy/local/env.sh && echo "$$CACHE/lint")
endif
export LINT_CACHE

# $(call linter,FILES,RELATED FILES) ARGUMENT...: runs the linter after which the log is named. See hack/lint/linters.py.
linter = hack/check.sh $@ hack/lint/run.py $(basename $(@F)) $(call listed,$1) $(call listed,$2,.related)
LINTER_LOGS := $(patsubst %,$B/%.log,clang-tidy headers shellcheck clang-format eslint prettier ruff ruff-format mypy)
RULE_LOGS   := $(LINTER_LOGS) $(patsubst %,$B/%.log,layers circles links pure messages reference)
# Not in make check: the first run of go vet compiles Kaniko's libraries.
SLOW_LOGS   := $B/go-vet.log $B/site.log
lint: $(SLOW_LOGS)
# The cache decides which linters run. Links are always checked, because one also breaks when its target is deleted.
.PHONY: $(LINTER_LOGS) $(SLOW_LOGS) $B/links.log
$(RULE_LOGS) $(SLOW_LOGS): | toolchain

# Everything that make lint would download.
.PHONY: lint-tools
lint-tools: build/tools/eslint build/tools/linters build/tools/mkdocs
	$(Q)hack/go-check.sh download

$B/headers.log:
	@$(call linter,$(HEADERS)) $(CC) $(STD) $(WARN) $(WERROR) -I. $(call pc,libcrypto lua5.4)
with_own_flags = $(subst $(space),$(comma),$(strip $1 $(call pkg_of,$1)))
$B/clang-tidy.log: | $B/gen/proto/bus.pb-c.h $(if $(filter gateway/nginx/%,$(ADDED_C)),$(NGINX_TREE)/objs/ngx_auto_config.h)
	@$(call linter,$(foreach f,$(ADDED_C),$(call with_own_flags,$f)),$(ADDED_H)) $(STD) -I. -I$B/gen $(TEST_CFLAGS) $(NGINX_INC)
$B/clang-format.log:
	@$(call linter,$(SOURCES),.clang-format) clang-format --dry-run -Werror
$B/shellcheck.log:
	@$(call linter,$(SCRIPTS),$(call files,'*shellcheckrc'))
$B/eslint.log: | build/tools/eslint
	@$(call linter,$(call files,'*.js' '*.[cm]js'),hack/eslint.config.cjs) build/tools/eslint/node_modules/.bin/eslint --max-warnings 0 -c hack/eslint.config.cjs
PRETTIER    := build/tools/eslint/node_modules/.bin/prettier --no-config --use-tabs --tab-width 4 --print-width 100 --single-quote
PRETTIFIED  := $(call files,'*.js' '*.[cm]js' '*.css')
RUFF_TARGET := --target-version py$(subst .,,$(file <.python-version))
RUFF_FORMAT := build/tools/linters/bin/ruff format --no-cache --line-length 120 $(RUFF_TARGET)
$B/prettier.log: | build/tools/eslint
	@$(call linter,$(PRETTIFIED)) $(PRETTIER) --check
$B/ruff-format.log: | build/tools/linters
	@$(call linter,$(ADDED_PY)) $(RUFF_FORMAT) --check
.PHONY: format
format: | build/tools/eslint build/tools/linters
	$(Q)xargs -r clang-format -i <$(call listed,$(SOURCES),.c)
	$(Q)xargs -r $(PRETTIER) --log-level warn --write <$(call listed,$(PRETTIFIED),.js)
	$(Q)xargs -r $(RUFF_FORMAT) <$(call listed,$(ADDED_PY),.py)
# UP031 would double the braces of every JSON text that is formatted with %.
$B/ruff.log: | build/tools/linters
	@$(call linter,$(ADDED_PY)) build/tools/linters/bin/ruff check --no-cache --select E9,F,B,UP --ignore UP031 $(RUFF_TARGET)
# Runs in parallel cannot share mypy's own cache.
$B/mypy.log: | build/tools/linters
	@$(call linter,$(filter-out tests/%,$(ADDED_PY)),$(call files,'*.py' '*mypy.ini' pyproject.toml setup.cfg ':!tests')) \
		build/tools/linters/bin/mypy --ignore-missing-imports --follow-imports=silent --cache-dir=/dev/null
$B/go-vet.log:
	@$(call linter,$(call files,builder-svc/assemble hack/go-check.sh deploy/go-build.sh)) hack/go-check.sh lint
$B/site.log: | build/tools/mkdocs
	@$(call linter,$(call files,mkdocs.yml docs hack/site deploy/local/counterparts.sh)) $(BUILD_SITE)
# make test has already run these tests, so the sanitizers can find something new only in other code or data.
.PHONY: $B/sanitize.log
$B/sanitize.log:
	@$(call linter,$(SOURCES) $(call files,Makefile '*.mk' proto tests/data tests/golden tests/released)) env -u MAKEFLAGS -u MAKELEVEL make sanitize

$B/layers.log: hack/layers.awk $(SOURCES)
	@hack/check.sh $@ awk -f hack/listed.awk -f $< -v list=$(call listed,$(SOURCES))
$B/circles.log: hack/circles.py $(SOURCES)
	@hack/check.sh $@ $< $(call listed,$(SOURCES))
$B/links.log:
	@hack/check.sh $@ hack/links.py $(call listed,$(call files,'*.md'))
$B/pure.log: hack/pure.sh $(call obj,$(call src,$(SERVICES))) $B/libcore.a $B/libgateway.a
	@hack/check.sh $@ $< $B $(SERVICES)
$B/messages.log: hack/messages.py $(SOURCES) docs/reference/messages/conditions.md docs/reference/messages/documents.md
	@hack/check.sh $@ $< --check
$B/reference.log: hack/reference.py $(SOURCES) $(call files,docs/reference)
	@hack/check.sh $@ $<

.PHONY: check-headers check-layers check-links check-pure check-messages check-reference check-format check-tidy check-javascript check-python check-shell check-sanitized
check-headers: $B/headers.log
check-layers: $B/layers.log $B/circles.log
check-links: $B/links.log
check-pure: $B/pure.log
check-messages: $B/messages.log
check-reference: $B/reference.log
check-format: $B/clang-format.log
check-tidy: $B/clang-tidy.log
check-javascript: $B/eslint.log $B/prettier.log
check-python: $B/ruff.log $B/ruff-format.log $B/mypy.log
check-shell: $B/shellcheck.log
check-sanitized: $B/sanitize.log
check-headers check-layers check-links check-pure check-messages check-reference check-format check-tidy check-javascript check-python check-shell check-sanitized:
	$(Q)$(count)
