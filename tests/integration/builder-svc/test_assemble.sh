#!/usr/bin/env bash
# test_assemble.sh: the Go tests of builder-svc/assemble. They run here, so that make unit needs no Go.
# full (system): it compiles Go tests
exec "$(dirname "$0")/../../../hack/go-check.sh" test
