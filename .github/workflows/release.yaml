# Publishes the release of a tag. It needs the secrets COSIGN_KEY and COSIGN_PASSWORD: see HACKING.md.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/test.yaml
  quickstart:
    uses: ./.github/workflows/quickstart.yaml
  packages:
    uses: ./.github/workflows/make.yaml
    with:
      targets: '["test FULL=integration", "test FULL=upgrade", "test FULL=helm", "test FULL=images", "test FULL=arm64"]'
  vulnerabilities:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: hack/vulnerabilities.sh
  release:
    needs: [test, quickstart, packages, vulnerabilities]
    permissions:
      contents: write
      packages: write
    runs-on: ubuntu-24.04
    container: debian:12
    defaults:
      run:
        shell: bash
    steps:
      - name: Install git and make
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git gh make
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Compare the tag with the version
        run: |
          git config --global safe.directory "$PWD"
          version=v$(deploy/dist/version.sh)
          [[ $GITHUB_REF_NAME == "$version" ]] || { echo "the tag is $GITHUB_REF_NAME, but lib/base/version.h has $version" && exit 1; }
      - name: Build
        run: make dist && deploy/local/counterparts.sh cosign helm
      - name: Sign and publish
        env:
          COSIGN_KEY: env://PRIVATE_KEY
          PRIVATE_KEY: ${{ secrets.COSIGN_KEY }}
          COSIGN_PASSWORD: ${{ secrets.COSIGN_PASSWORD }}
          GH_TOKEN: ${{ github.token }}
        run: |
          PATH=$PWD/build/tools/cosign/bin:$PWD/build/tools/helm/bin:$PATH
          registry=ghcr.io/${GITHUB_REPOSITORY,,}
          deploy/dist/release.sh build/dist build/publish
          # skopeo and cosign read the login of this command.
          cosign login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          build/dist/apim-images/push.sh "$registry"
          helm push build/publish/apim-operator-*.tgz "oci://$registry/charts"
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes build/publish/*
  manual:
    needs: release
    permissions:
      contents: read
      pages: write
      id-token: write
    environment: github-pages
    runs-on: ubuntu-24.04
    container: debian:12
    steps:
      - name: Install git and make
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make curl bzip2
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Build the site
        run: SOURCE_URL="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME" make docs
      - uses: actions/upload-pages-artifact@v5
        with:
          path: build/site
      - uses: actions/deploy-pages@v5
