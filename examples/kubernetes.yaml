# Settings for a cluster: image, CPU and memory, volumes, time to live.
#   kubectl apply -f examples/kubernetes.yaml
# On one machine `trellis up` runs the image in Docker or Podman, with its limits. With TRELLIS_PROCESSES=1 it needs no image.
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: kubernetes
spec:
  seed: kubernetes
  # The image of all nodes; the default is set when the operator is installed. If you change it, the new one is rolled out
  # node by node while the chain continues.
  image: trellis-node:0.1.0
  # Deletes the testnet and its data two days after its creation.
  ttl: 48h
  # `true` stops all nodes and keeps their data.
  suspend: false
  chain:
    blockInterval: 2s
  defaults:
    resources:
      requests: { cpu: 100m, memory: 192Mi }
      limits: { memory: 512Mi }
    # A volume of the cluster's default class for each node, which keeps its chain during restarts and `suspend`.
    storage:
      size: 1Gi
  load:
    rate: 20
  groups:
    - name: boot
      role: bootstrap
    - name: miner
      role: miner
      count: 4
      resources:
        requests: { cpu: 250m }
      # Keeps the volumes of removed nodes when the count is lowered, in case it is raised again.
      storage:
        size: 2Gi
        whenScaled: Retain
    - name: load
      role: load
