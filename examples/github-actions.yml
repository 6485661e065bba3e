# Runs the tutorial's experiment on every push. Save it as .github/workflows/chaos.yml, and replace OWNER/trellis with the
# repository from which you cloned Trellis.
name: Chaos

on: [push, pull_request]

permissions:
  contents: read

jobs:
  experiment:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      # Build your client here.
      - uses: OWNER/trellis@main
        with:
          testnet: testnet.yaml
          experiment: experiment.yaml
