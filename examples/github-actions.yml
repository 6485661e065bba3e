# Runs an experiment on every push, in the project that the tutorial sets up. Save it as .github/workflows/chaos.yml.
name: Chaos

on: [push, pull_request]

permissions:
  contents: read

jobs:
  experiment:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    env:
      TRELLIS_RUNS: runs
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - name: Install Trellis
        run: |
          npm ci
          echo "$PWD/node_modules/.bin" >> "$GITHUB_PATH"
      # Build your client here.
      - name: Start the testnet
        run: trellis up testnet.yaml --detach
      - name: Run the experiment
        run: trellis chaos run experiment.yaml --report report.html --junit junit.xml --record run.json
      - name: Upload the results
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with:
          name: chaos-results
          path: |
            runs
            junit.xml
      - name: Stop the testnet
        if: always()
        run: trellis down tutorial
