# Drops every fiftieth packet on the paths of the farthest of three regions. The chain gets slower, and remains one
# chain that finalizes. Needs the testnet examples/three-regions.yaml.
#   trellis chaos run examples/chaos/three-regions-loss.yaml
apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: three-regions-loss
spec:
  testnet: three-regions
  portable: true
  steadyState:
    within: 3m
  faults:
    - name: lossy
      duration: 30s
      select:
        regions: [reykjavik, virginia]
      loss: { percent: 2% }
  limits:
    - { figure: finality, during: faults, is: advances }
  heal:
    within: 20s
