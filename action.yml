name: Trellis
description: Runs a chaos experiment or a search on a blockchain testnet, and puts the verdict into the job's summary

inputs:
  testnet:
    description: The file of a Testnet, which is started for the run. An experiment can also use the name of one that runs
    required: false
  experiment:
    description: The file of a ChaosExperiment, or a folder of them. Set this, `search` or `merge`
    required: false
  search:
    description: How long to search for experiments that break the testnet, such as 20m
    required: false
  merge:
    description: A folder with the artifacts of all shards of a suite, whose results are joined
    required: false
  options:
    description: More options of `trellis chaos run` or `trellis explore`, separated by white space. No shell reads them
    required: false
  artifact:
    description: The name of the artifact with the results. Each use of the action in a workflow needs its own
    default: trellis-results

outputs:
  result:
    description: passed, failed, inconclusive, or error if there was no run. The step fails unless it is passed
    value: ${{ steps.run.outputs.result }}
  sentence:
    description: The verdict in one sentence, or the error
    value: ${{ steps.run.outputs.sentence }}
  folder:
    description: The folder with the results, which the artifact contains
    value: ${{ steps.run.outputs.folder }}
  junit:
    description: The file with the verdict as JUnit XML; empty after an error
    value: ${{ steps.run.outputs.junit }}

runs:
  using: composite
  steps:
    - name: Check the job's Node
      id: job
      shell: bash
      run: |
        echo "path=$PATH" >> "$GITHUB_OUTPUT"
        version=$(node --version 2>/dev/null) || version=v0
        major=${version#v}
        [ "${major%%.*}" -ge 26 ] || echo 'lacks-node=true' >> "$GITHUB_OUTPUT"
    - name: Get Node 26
      if: steps.job.outputs.lacks-node == 'true'
      uses: actions/setup-node@v7
      with:
        node-version: 26
        package-manager-cache: false
    # setup-node puts its Node first in PATH. The job's own PATH goes before it again, so that the clients and the later
    # steps keep their Node. Node names its own path, because the shim of a version manager picks a Node by the folder.
    - name: Use that Node only for Trellis
      id: node
      shell: bash
      env:
        JOB_PATH: ${{ steps.job.outputs.path }}
      run: |
        echo "TRELLIS_NODEJS=$(node --print process.execPath)" >> "$GITHUB_ENV"
        [ "$PATH" = "$JOB_PATH" ] || echo "$JOB_PATH" >> "$GITHUB_PATH"
    - name: Install Trellis
      shell: bash
      working-directory: ${{ github.action_path }}
      env:
        npm_config_prefix: ${{ runner.temp }}/trellis-cli
      run: |
        [ -e "$npm_config_prefix/bin/trellis" ] || PATH="$(dirname "$TRELLIS_NODEJS"):$PATH" npm run install-cli
        echo "$npm_config_prefix/bin" >> "$GITHUB_PATH"
    # Ubuntu 24.04 forbids user namespaces. GitHub discards its machines after the job; a self-hosted one is not ours to change.
    - name: Allow real packets
      if: runner.os == 'Linux' && runner.environment == 'github-hosted'
      shell: bash
      run: |
        sudo -n sysctl -qe kernel.apparmor_restrict_unprivileged_userns=0 || true
        command -v nft || sudo -n apt-get install -qy nftables || true
    - name: Run Trellis
      id: run
      shell: bash
      # The inputs are variables, so that they never become a part of the shell's script.
      env:
        INPUT_TESTNET: ${{ inputs.testnet }}
        INPUT_EXPERIMENT: ${{ inputs.experiment }}
        INPUT_SEARCH: ${{ inputs.search }}
        INPUT_MERGE: ${{ inputs.merge }}
        INPUT_OPTIONS: ${{ inputs.options }}
      run: exec "$TRELLIS_NODEJS" "$GITHUB_ACTION_PATH/tools/action/main.ts"
    - name: Upload the results
      if: ${{ !cancelled() && steps.run.outputs.junit != '' }}
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.artifact }}
        path: ${{ steps.run.outputs.folder }}
