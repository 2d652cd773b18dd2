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

# The linters' successes are shared by all clones: see hack/remember.sh. "make lint LINT_CACHE=" ignores them.
ifeq ($(origin LINT_CACHE),undefined)
LINT_CACHE := $(shell . deploy/local/env.sh && echo "$$CACHE/lint")
endif
export LINT_CACHE

HEADER_LOGS := $(HEADERS:%=$B/headers/%.log)
SCRIPT_LOGS := $(SCRIPTS:%=$B/shellcheck/%.log)
FORMAT_LOGS := $(patsubst %/,$B/clang-format/%.log,$(sort $(dir $(SOURCES))))
TIDY_LOGS   := $(ADDED_C:%.c=$B/clang-tidy/%.log)
MYPY_LOGS   := $(patsubst %/,$B/mypy/%.log,$(sort $(dir $(filter-out tests/%,$(ADDED_PY)))))
PYTHON_LOGS := $(if $(ADDED_PY),$B/ruff.log) $(MYPY_LOGS)
RULE_LOGS   := $B/layers.log $B/circles.log $B/links.log $B/pure.log $B/messages.log $B/reference.log $B/eslint.log $(FORMAT_LOGS) $(HEADER_LOGS) $(SCRIPT_LOGS) $(TIDY_LOGS) $(PYTHON_LOGS)

$(HEADER_LOGS): $B/headers/%.log: %
	@mkdir -p $(@D)
	@hack/check.sh $@ $(CC) $(STD) $(WARN) $(WERROR) -I. $(call pc,libcrypto lua5.4) -MMD -MP -MF $@.d -MT $@ -include stddef.h -fsyntax-only -xc $<
$B/layers.log: hack/layers.awk $(SOURCES)
	@hack/check.sh $@ awk -f $^
$B/circles.log: hack/circles.py $(SOURCES)
	@hack/check.sh $@ $^
# Always run: a link also breaks when its target is deleted.
.PHONY: $B/links.log
$B/links.log:
	@hack/check.sh $@ hack/links.py $(call files,'*.md')
$B/pure.log: hack/pure.sh $(service_obj) $B/libcore.a $B/libgateway.a
	@hack/check.sh $@ $< $B $(SERVICES)
$B/messages.log: hack/messages.py $(SOURCES) docs/reference/messages/conditions.md docs/reference/messages/documents.md
	@hack/check.sh $@ $< --check
$B/reference.log: hack/reference.py $(SOURCES) $(call files,docs/reference)
	@hack/check.sh $@ $<
# A script is checked again when one that it sources has changed.
SHELLCHECK_CONFIG := $(call files,'*shellcheckrc')
$(SCRIPT_LOGS): $B/shellcheck/%.log: % $(SHELLCHECK_CONFIG)
	@mkdir -p $(@D)
	@inputs=$$(hack/sourced.sh $<) && echo "$@: \$$(wildcard $$inputs)" >$@.d && \
		hack/check.sh $@ hack/remember.sh $(SHELLCHECK_CONFIG) $$inputs -- shellcheck -x -P SCRIPTDIR:deploy/local $<
$(TIDY_LOGS): $B/clang-tidy/%.log: $B/obj/%.o .clang-tidy hack/tidy.sh
	@ADDED_H='$(ADDED_H)' hack/check.sh $@ hack/tidy.sh $*.c $(STD) -I. -I$B/gen $(call pkg_of,$*) $(TEST_CFLAGS) $(NGINX_INC)
$B/eslint.log: $(call files,'*.js' '*.[cm]js') | build/tools/eslint
	@hack/check.sh $@ hack/remember.sh hack/eslint.config.cjs $^ -- build/tools/eslint/node_modules/.bin/eslint --max-warnings 0 -c hack/eslint.config.cjs $^
# Not in make check: its first run compiles Kaniko's libraries.
lint: $B/go-vet.log
$B/go-vet.log: hack/go-check.sh $(wildcard builder-svc/assemble/*)
	@hack/check.sh $@ $< lint
lint: $B/site.log
$B/site.log: mkdocs.yml $(call files,docs hack/site) | build/tools/mkdocs
	@hack/check.sh $@ $(BUILD_SITE)
$B/ruff.log: $(ADDED_PY) | build/tools/linters
	@hack/check.sh $@ build/tools/linters/bin/ruff check --no-cache --select E9,F,B $^
# One run for each folder: scripts of different folders have the same names. Runs in parallel cannot share a cache.
MYPY_INPUTS := $(call files,'*.py' '*mypy.ini' pyproject.toml setup.cfg ':!tests')
.SECONDEXPANSION:
$(MYPY_LOGS): $B/mypy/%.log: $$(filter $$(wildcard $$*/*.py),$(ADDED_PY)) | build/tools/linters
	@hack/check.sh $@ hack/remember.sh $(MYPY_INPUTS) -- build/tools/linters/bin/mypy --ignore-missing-imports --follow-imports=silent --cache-dir=$@.cache $^
$(FORMAT_LOGS): $B/clang-format/%.log: .clang-format $$(filter $$(wildcard $$*/*.[ch]),$(SOURCES))
	@hack/check.sh $@ hack/remember.sh $^ -- clang-format --dry-run -Werror $(filter-out $<,$^)

# Builds what the checks read, and runs none of them.
.PHONY: check-objects
check-objects: $(call obj,$(ADDED_C)) $(service_obj)

.PHONY: check-headers check-layers check-links check-pure check-messages check-reference check-format check-tidy check-javascript check-python check-shell
check-headers: $(HEADER_LOGS)
check-layers: $B/layers.log $B/circles.log
check-links: $B/links.log
check-pure: $B/pure.log
check-messages: $B/messages.log
check-reference: $B/reference.log
check-format: $(FORMAT_LOGS)
check-tidy: $(TIDY_LOGS)
check-javascript: $B/eslint.log
check-python: $(PYTHON_LOGS)
check-shell: $(SCRIPT_LOGS)
check-headers check-layers check-links check-pure check-messages check-reference check-format check-tidy check-javascript check-python check-shell:
	$(Q)awk -f hack/count.awk $^
