# Runs each part of the full run and the linters without caches, and looks for known vulnerabilities in the shipped Go programs.
name: weekly
on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  parts:
    runs-on: ubuntu-24.04
    outputs:
      targets: ${{ steps.list.outputs.targets }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: tests/run.sh --parts | jq -Rnr '"targets=\([inputs | "test FULL=" + .])"' >>"$GITHUB_OUTPUT"
  full:
    needs: parts
    uses: ./.github/workflows/make.yaml
    with:
      targets: ${{ needs.parts.outputs.targets }}
      cache: false
  lint:
    uses: ./.github/workflows/make.yaml
    with:
      targets: '["lint"]'
      cache: false
  vulnerabilities:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: hack/vulnerabilities.sh
