name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run needs root on Debian 12. Its test hosts need namespaces, loop devices, and overlays outside the container's own.
    container:
      image: node:26-bookworm
      options: --privileged --init --cgroupns=host
      volumes:
        - /dev:/dev
        - /tmp
        - /var/tmp
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # The upgrade tests build earlier releases.
      - run: git config --system --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: bash .ci/run

  # This job has never run, so its failure does not fail the workflow.
  library-macos:
    runs-on: macos-15
    timeout-minutes: 20
    continue-on-error: true
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm run vitest -- run packages/node-agent/src/library packages/node-agent/src/ranges packages/node-agent/src/ipam tests/agents/rangeMethods.test.ts tests/agents/ipam.slow.test.ts
