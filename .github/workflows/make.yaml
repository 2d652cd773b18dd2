# Runs targets of make, each on a fresh machine. The other workflows call it.
name: make
on:
  workflow_call:
    inputs:
      targets:
        description: a JSON list, such as ["test", "test FULL=helm"]
        type: string
        required: true
      cache:
        description: whether to keep the caches of the compilers, linters and tools between runs
        type: boolean
        default: true
permissions:
  contents: read
jobs:
  make:
    strategy:
      fail-fast: false
      matrix:
        target: ${{ fromJSON(inputs.targets) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    env:
      TARGET: ${{ matrix.target }}
      # All targets have been run on this Debian, and the sources follow its versions of the linters.
      # The parts images and debian13 test the Debian whose nginx and libraries a release ships.
      IMAGE: debian:12
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the linters ask which files are new, and upgrades build earlier releases
          persist-credentials: false
      - if: inputs.cache
        uses: actions/cache@v5
        with:
          path: ~/debian-cache
          key: ${{ env.IMAGE }} (${{ matrix.target }}) ${{ github.sha }}
          restore-keys: ${{ env.IMAGE }} (${{ matrix.target }})
      # A job's own container would start before this step, and has no kernel modules.
      - name: Load the cluster's kernel modules
        run: sudo modprobe -a overlay br_netfilter
      # The cluster's nodes have namespaces and control groups.
      - name: Start Debian
        run: |
          docker run --detach --name debian --privileged --cgroupns=host --init --volume "$PWD:/src" --workdir /src \
            --volume "$HOME/debian-cache:/root/.cache" --env CCACHE_MAXSIZE=500M "$IMAGE" sleep infinity
          docker exec debian apt-get update
          docker exec debian apt-get install -y --no-install-recommends ca-certificates git make
          docker exec debian git config --system safe.directory '*'
      - name: make ${{ matrix.target }}
        run: |
          read -ra arguments <<<"$TARGET"
          if [[ $TARGET == lint* || $TARGET == sanitize ]]; then
            docker exec debian deploy/local/apt.sh
          fi
          docker exec --env CI debian make "${arguments[@]}"
      - name: Prune the cache, which belongs to root
        if: inputs.cache
        run: docker exec debian deploy/local/prune.sh && sudo chmod -R a+rX ~/debian-cache
      - name: Pack the logs, which belong to root
        if: failure()
        run: sudo tar --ignore-failed-read -czf logs.tar.gz build/logs build/local/logs
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.target }}
          path: logs.tar.gz
