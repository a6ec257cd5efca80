name: Packages

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container: node:26-bookworm
    steps:
      - uses: actions/checkout@v6
      - run: git config --system --add safe.directory '*'
      - name: Check that the tag names this version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - run: apt-get update && apt-get install -y --no-install-recommends gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user-static
      - run: npm run package -- --arch x64 --arch arm64
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: dist/packages
          if-no-files-found: error

  # The jobs below run only once the repository has their variables: see "Publishing" in scripts/release/README.md.
  image-and-chart:
    if: vars.PUBLISH_OCI != ''
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      packages: write
    env:
      TARGET: ${{ vars.PUBLISH_OCI }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/download-artifact@v8
        with:
          name: packages
          path: dist/packages
      - uses: azure/setup-helm@v5
      - name: Log in
        env:
          LOGIN: ${{ vars.OCI_USER || github.actor }}
          # A registry with a user of its own never gets this workflow's token.
          PASSWORD: ${{ vars.OCI_USER == '' && github.token || secrets.OCI_PASSWORD }}
        run: |
          podman login --username "$LOGIN" --password-stdin "${TARGET%%/*}" <<<"$PASSWORD"
          helm registry login --username "$LOGIN" --password-stdin "${TARGET%%/*}" <<<"$PASSWORD"
      - name: Push one image for both architectures
        run: |
          podman manifest create release
          for archive in dist/packages/*.oci.tar; do podman manifest add release "oci-archive:$archive"; done
          podman manifest push --all release "docker://$TARGET/hedgerow:${GITHUB_REF_NAME#v}"
      - name: Push the chart, with that image as its default
        run: |
          sed -i "s|repository: localhost/hedgerow|repository: $TARGET/hedgerow|" deploy/helm/values.yaml
          helm package deploy/helm --destination dist/chart
          helm push dist/chart/*.tgz "oci://$TARGET/charts"

  library:
    if: vars.PUBLISH_NPM != ''
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
      id-token: write # for trusted publishing
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: packages
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          registry-url: ${{ vars.PUBLISH_NPM }}
      - name: Publish the library and its three packages
        env:
          # npm tries trusted publishing first, so only a registry without it needs this secret.
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          for name in core cni node-agent library; do
            mkdir "$name"
            tar -xzf "hedgerow-$name-${GITHUB_REF_NAME#v}.tgz" -C "$name" --strip-components=1
            # Trusted publishing requires the manifest to name the repository that publishes it.
            npm pkg set --prefix "$name" repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
            npm publish --access public --ignore-scripts "./$name"
          done
