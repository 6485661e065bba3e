# Values of the chart. A file with one Testnet, such as examples/quickstart.yaml, is also a file of values.

metadata:
  # -- The name of the Testnet. If it is empty, the release's name is used.
  name: ''
  labels: {}
  annotations: {}

# -- The spec of the Testnet, which may have any of its fields (docs/reference/fields.md). The cluster checks it. If you
# set `groups`, they replace the groups below.
spec:
  groups:
    - name: boot
      role: bootstrap
    - name: miner
      role: miner
      count: 4

# -- The spec of the ChaosExperiment that `gate` and `helm test` run. The chart sets `testnet` and `testnetVersion`.
# `whenBusy` is `queue` unless you set it. If you set `faults`, they replace the fault below.
experiment:
  faults:
    - name: halves
      duration: 20s
      partition: { shape: halves }

# -- Runs the experiment with every install and upgrade. With Helm 4 and `--wait`, the release fails unless it passes.
gate: false

# The pod of `helm test`, which starts the experiment and waits for its result.
test:
  # -- Adds the test to the chart, with a service account that may start only this experiment.
  enabled: true
  # -- The operator's image, or any other image with Node 26 or newer at /usr/local/bin/node. If it is empty, the chart
  # uses `trellis-operator` with its appVersion as the tag. `trellis install` loads that image into the cluster, unless
  # it pushes to a registry.
  image: ''
  imagePullSecrets: []
  podLabels: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
