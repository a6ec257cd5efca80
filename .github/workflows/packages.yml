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
    container: node:24-bookworm
    steps:
      - uses: actions/checkout@v4
      - run: git config --system --add safe.directory '*'
      - run: apt-get update && apt-get install -y --no-install-recommends gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user-static
      - run: npm run package -- --arch x64 --arch arm64
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: dist/packages
          if-no-files-found: error
