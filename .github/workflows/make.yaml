# Runs targets of make, each on a fresh machine. The other workflows call it.
name: make
on:
  workflow_call:
    inputs:
      targets:
        description: a JSON list, such as ["test", "test FULL=helm"]
        type: string
        required: true
      image:
        description: by default the Debian whose nginx and NATS client a release ships
        type: string
        default: debian:13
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
      IMAGE: ${{ inputs.image }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the linters ask which files are new, and upgrades build earlier releases
          persist-credentials: false
      # A job's own container would start before this step, and has no kernel modules.
      - name: Load the cluster's kernel modules
        run: sudo modprobe -a overlay br_netfilter
      # The cluster's nodes have namespaces and control groups.
      - name: Start Debian
        run: |
          docker run --detach --name debian --privileged --cgroupns=host --init --volume "$PWD:/src" --workdir /src "$IMAGE" sleep infinity
          docker exec debian apt-get update
          docker exec debian apt-get install -y --no-install-recommends ca-certificates git make
          docker exec debian git config --system safe.directory '*'
      - name: make ${{ matrix.target }}
        run: |
          read -ra arguments <<<"$TARGET"
          if [[ $TARGET == lint* || $TARGET == sanitize ]]; then
            docker exec debian deploy/local/apt.sh
            arguments+=(-j "$(nproc)")
          fi
          docker exec --env CI debian make "${arguments[@]}"
      - name: Pack the logs, which belong to root
        if: failure()
        run: sudo tar --ignore-failed-read -czf logs.tar.gz build/logs build/local/logs
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.target }}
          path: logs.tar.gz
