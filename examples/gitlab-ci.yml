# Runs the tutorial's experiment on every push. Add it to .gitlab-ci.yml, and replace REGISTRY with the registry of your release.
chaos:
  image:
    name: REGISTRY/trellis-cli:0.1.0
    entrypoint: ['']
  variables:
    TRELLIS_RUNS: runs
  script:
    - trellis chaos run experiment.yaml --on testnet.yaml --junit junit.xml
  artifacts:
    when: always
    paths: [runs]
    reports:
      junit: junit.xml
