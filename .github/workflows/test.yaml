# Runs the linters, the tests and the demo, each on a fresh machine. A release waits for it.
name: test
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/make.yaml
    with:
      targets: '["lint", "sanitize", "test", "test FULL=wide", "test FULL=system", "test FULL=features", "test FULL=outages", "demo"]'
