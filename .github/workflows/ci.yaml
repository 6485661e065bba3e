# The gate on every push, pull request and release, and the full tier every night (test/README.md).
name: CI

on:
  push:
    branches: ['**']
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.ref != 'refs/heads/main' }}

env:
  IS_FULL: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}

jobs:
  test:
    name: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'full tier' || 'gate' }}
    runs-on: ubuntu-24.04
    # On two cores the full tier takes about two hours.
    timeout-minutes: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 240 || 90 }}
    # The tests need Debian, root, namespaces and cgroups. The cluster's containerd cannot keep its layers on the container's
    # overlay file system, so the cache is a volume.
    container:
      image: node:26-bookworm
      options: --privileged --init --cgroupns=host
      volumes:
        - /cache
    env:
      XDG_CACHE_HOME: /cache
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          cache: false
      - uses: dtolnay/rust-toolchain@stable
        if: env.IS_FULL == 'true'
      # The versions in Debian 12 are too old.
      - uses: mamba-org/setup-micromamba@v3
        id: languages
        with:
          init-shell: none
          environment-name: languages
          create-args: gcc=16 gxx=16 python=3.15 pip openjdk=25
      - run: echo "$LANGUAGES/bin" >> "$GITHUB_PATH"
        env:
          LANGUAGES: ${{ steps.languages.outputs.environment-path }}
      - name: Restore the clients and tools that Go has built
        uses: actions/cache@v6
        with:
          path: /cache/trellis/tools-*
          key: tools-${{ env.IS_FULL }}-${{ hashFiles('clients/*/preset/*.ts', 'test/support/test-tools.ts', 'test/clients/testnet.ts') }}
          restore-keys: tools-
      - name: Let git read the checkout of another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Let ordinary users create namespaces
        run: echo 0 > /proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - name: Run the gate
        if: env.IS_FULL == 'false'
        run: bash .ci/run
      - name: Run the full tier
        if: env.IS_FULL == 'true'
        run: bash .ci/full

  platforms:
    name: the README's commands on ${{ matrix.runner }}
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04-arm, macos-15]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm run demo
      - run: npm test
      - uses: mamba-org/setup-micromamba@v3
        if: runner.os == 'Linux'
        with:
          environment-name: compiler
          create-args: gcc=16
      - name: Test the tracer
        if: runner.os == 'Linux'
        shell: bash -el {0}
        run: npx vitest run test/process/native- --tags-filter '!full'

  action:
    name: the GitHub Action
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./
        with:
          testnet: examples/quickstart.yaml
          experiment: examples/partition-halves.yaml
          options: --simulated
