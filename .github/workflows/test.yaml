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
  make:
    strategy:
      fail-fast: false
      matrix:
        target: [lint, sanitize, test, test FULL=features, test FULL=outages, demo]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      options: --privileged --cgroupns=host --init # the cluster's nodes have namespaces and control groups
    steps:
      - name: Install git and make
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git make
          git config --system safe.directory "$PWD"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the linters ask which files are new
          persist-credentials: false
      - if: matrix.target == 'lint' || matrix.target == 'sanitize'
        run: deploy/local/apt.sh && make -j "$(nproc)" ${{ matrix.target }}
      - if: startsWith(matrix.target, 'test') || matrix.target == 'demo'
        run: make ${{ matrix.target }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.target }}
          path: |
            build/logs
            build/local/logs
