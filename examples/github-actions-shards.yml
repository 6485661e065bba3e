# Runs the whole library on four machines, and joins their results. Replace OWNER/trellis as in github-actions.yml.
name: Chaos

on: [pull_request]

permissions:
  contents: read

jobs:
  shard:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      # Build your client here.
      - uses: OWNER/trellis@main
        with:
          testnet: testnet.yaml
          experiment: all
          options: --shard ${{ matrix.shard }}/4
          artifact: shard-${{ matrix.shard }}
  suite:
    needs: shard
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
      - uses: OWNER/trellis@main
        with:
          merge: shards
