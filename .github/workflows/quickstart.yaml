# Runs the two commands of the quickstart on the clusters that newcomers have. A release waits for it.
name: quickstart
on:
  push:
    branches: [main]
  workflow_call:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  quickstart:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {cluster: kind, kind: v0.30.0, runner: ubuntu-24.04} # Kubernetes 1.34
          - {cluster: kind, kind: v0.33.0, runner: ubuntu-24.04} # Kubernetes 1.37
          - {cluster: kind, kind: v0.33.0, runner: ubuntu-24.04-arm}
          - {cluster: k3d, runner: ubuntu-24.04}
          - {cluster: minikube, runner: ubuntu-24.04}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with: {go-version: stable, cache: false}
      - run: docker build --output build/dist .
      - name: Start kind
        if: matrix.cluster == 'kind'
        run: |
          go run sigs.k8s.io/kind@${{ matrix.kind }} create cluster --wait 5m --config - <<END
          {apiVersion: kind.x-k8s.io/v1alpha4, kind: Cluster, nodes: [{role: control-plane}, {role: worker}]}
          END
      - name: Start k3d
        if: matrix.cluster == 'k3d'
        env:
          K3D_HELPER_IMAGE_TAG: 5.8.3 # under go run, k3d does not know its version, and would pull the tag latest
        run: |
          go run github.com/k3d-io/k3d/v5@v5.8.3 cluster create --agents 1 --image rancher/k3s:v1.34.1-k3s1
          kubectl wait --for create storageclass/local-path --timeout 2m
      # The default provisioner of minikube supports only one node.
      - name: Start minikube
        if: matrix.cluster == 'minikube'
        run: minikube start --driver docker
      - run: dash build/dist/quickstart.sh --yes
      - run: tests/e2e/quickstart/edit.sh build/dist
      - run: dash build/dist/quickstart.sh --yes
      - run: dash build/dist/quickstart.sh --yes --uninstall
      - if: failure()
        run: kubectl get pods,events --all-namespaces
