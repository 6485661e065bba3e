# Runs the whole library on four machines, and joins their results. Replace REGISTRY as in gitlab-ci.yml.
default:
  image:
    name: REGISTRY/trellis-cli:0.1.0
    entrypoint: ['']

shard:
  parallel: 4
  variables:
    TRELLIS_RUNS: runs
  script:
    - trellis chaos run all --on testnet.yaml --shard $CI_NODE_INDEX/$CI_NODE_TOTAL --report-json shard-$CI_NODE_INDEX.json
  artifacts:
    when: always
    paths: [runs, 'shard-*.json']

suite:
  needs: [shard]
  when: always
  script:
    - trellis chaos merge shard-*.json --junit junit.xml --report report.html
  artifacts:
    when: always
    paths: [runs, report.html]
    reports:
      junit: junit.xml
