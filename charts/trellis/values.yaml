# Values of the chart. values.schema.json refuses all others.

# -- Replaces the chart's name in the names of objects.
nameOverride: ''
# -- Replaces the prefix of the names of all objects. By default this is the release's name, with the chart's unless it contains that.
fullnameOverride: ''
# -- Values of a parent chart; ignored.
global: {}

# The operator's image.
image:
  repository: trellis-operator
  # -- The chart's appVersion when empty.
  tag: ''
  # -- `sha256:...`; takes precedence over the tag.
  digest: ''
  pullPolicy: IfNotPresent
# -- Secrets in the release's namespace: `[{ name: registry }]`.
imagePullSecrets: []
# -- The architecture of Trellis' images, such as `amd64`. All pods then select such machines; `trellis install` sets it. Leave it
# empty for images that have every architecture of the cluster.
architecture: ''

# -- Number of operator pods. One leads, the others are standbys. With more than one there is a PodDisruptionBudget, and they are spread
# over machines.
replicas: 1

watch:
  # -- Namespaces whose Testnets are served; all when empty. With names, the operator has no permissions in other namespaces, and detects a
  # lost machine only when Kubernetes does.
  namespaces: []

# -- Testnets reconciled at the same time.
concurrency: 4
# -- error, warn, info or debug
logLevel: info

# Defaults for nodes whose Testnet does not set these.
nodes:
  image:
    repository: trellis-node
    # -- The chart's appVersion when empty.
    tag: ''
    digest: ''
    pullPolicy: IfNotPresent
  # -- Secrets in the namespaces of the Testnets: `[{ name: registry }]`.
  imagePullSecrets: []
  resources:
    requests:
      cpu: 50m
      memory: 192Mi
    limits:
      memory: 512Mi
  # -- `labels`, `annotations`, `nodeSelector`, `tolerations`, `affinity`, `topologySpreadConstraints`, `priorityClassName` and
  # `serviceAccountName` of the nodes' pods (docs/guides/kubernetes/platform.md), and the fields of docs/guides/kubernetes/own-image.md.
  # Changing it restarts the nodes of every testnet, one after the other.
  pod: {}
  # -- Pods that may scrape the metrics of nodes, by the labels of their namespace and their own; none when empty. For example
  # `{ namespace: { kubernetes.io/metadata.name: monitoring }, pod: { app.kubernetes.io/name: prometheus } }`.
  scraper: {}

# What a Testnet may ask for (docs/guides/kubernetes/platform.md). Each list has the allowed values: `'*'` allows all, and a `*` within an entry stands for
# any characters but `/`. The operator refuses a Testnet with another value. `nodes.pod` and `runner.pod` are not limited.
limits:
  # -- Keys of the labels of pods. Allow none by which a Service or a network policy selects.
  podLabels: [user.trellis.dev/*]
  # -- Keys of the annotations of pods. Webhooks add containers, volumes and credentials by annotations.
  podAnnotations: [user.trellis.dev/*]
  # -- Names of PriorityClasses.
  priorityClasses: []
  # -- Keys of the taints that pods may tolerate.
  tolerations: []
  # -- Names of the service accounts of nodes. Any user who can write a Testnet can act as these accounts.
  serviceAccounts: []
  # -- Names of the Secrets that pods may use: as pull secrets, variables or volumes. Any user who can write a Testnet can read them.
  secrets: [trellis-user-*]
  # -- The same for ConfigMaps.
  configMaps: [trellis-user-*]
  # -- The same for PersistentVolumeClaims, and for what an ephemeral volume copies.
  volumeClaims: [trellis-user-*]
  # -- Destinations of `pod.egress`: `namespace` for the pods of the testnet's namespace, `cluster` for those of others, and ranges of addresses.
  egress: [namespace]
  # -- Types of the Services of `expose`: ClusterIP, NodePort, LoadBalancer.
  serviceTypes: [ClusterIP]
  # -- Ranges within which the callers of a NodePort or a LoadBalancer must be.
  sourceRanges: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, 'fc00::/7']
  # -- Keys of the annotations of Services, Ingresses and HTTPRoutes.
  exposeAnnotations: [user.trellis.dev/*]
  # -- Hosts of Ingresses and HTTPRoutes, such as `'*.testnets.example.com'`.
  hosts: []
  # -- Names of the Secrets with the certificates of Ingresses.
  tlsSecrets: []
  # -- Images that anyone who may create experiments can use in `replace` and `upgrade`, such as `'registry.example.com/chain/node:*'`.
  experimentImages: []

# The runner of a ChaosExperiment: a Job in the namespace of the testnet, with the operator's image and `nodes.imagePullSecrets`.
runner:
  # -- As `nodes.pod`, without the fields for images. With `serviceAccountName`, which must exist in each namespace, that account gets the rights of a runner; otherwise
  # each run has an account of its own.
  pod: {}
  resources:
    requests:
      cpu: 100m
      memory: 192Mi
    limits:
      memory: 2Gi

# The store of the records, reports and logs of runs (docs/guides/kubernetes/results.md). It has the operator's image and placement.
results:
  # -- A result is deleted so many days after it has ended.
  retentionDays: 30
  # -- Size of the volume. Results take at most nine tenths of it, also in a bucket; beyond that old ones are deleted, failures last.
  size: 10Gi
  volume:
    # -- `auto` makes a PersistentVolumeClaim unless Helm sees that the cluster has no default storage class. `helm template` and Argo CD cannot
    # see that, so set `false` there for such a cluster. Without a volume or a bucket, results are lost with the store's pod.
    enabled: auto
    # -- The cluster's default when empty.
    className: ''
    # -- A claim of yours, in the release's namespace.
    existingClaim: ''
  # An S3-compatible bucket instead of a volume.
  bucket:
    # -- `https://NAME.s3.REGION.amazonaws.com` or `https://HOST/NAME`. The bucket must exist.
    url: ''
    # -- What the keys begin with; it ends in a slash. No two releases may share it.
    prefix: trellis/
    region: us-east-1
    # -- A Secret in the release's namespace, with the keys `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`.
    secretName: ''
  resources:
    requests:
      cpu: 10m
      memory: 96Mi
    limits:
      memory: 512Mi

# The net agents, one on each machine, which inject faults into the kernel (docs/guides/kubernetes/real-packets.md).
agent:
  # -- Installs them. Clients then connect directly, also over UDP, and faults act on real packets. An agent runs as root with the
  # machine's processes and the capabilities SYS_ADMIN, SYS_PTRACE, NET_ADMIN and KILL. The pods of testnets need no privileges.
  enabled: false
  # -- An existing namespace that admits privileged pods. When empty, the chart creates `<fullname>-agents`. `imagePullSecrets` must
  # exist there too.
  namespace: ''
  # -- The port on every machine at which runners reach its agent.
  port: 7075
  # -- The machines that get an agent. Every machine that runs nodes of testnets needs one.
  nodeSelector: {}
  tolerations:
    - operator: Exists
  image:
    repository: trellis-agent
    # -- The chart's appVersion when empty.
    tag: ''
    digest: ''
    pullPolicy: IfNotPresent
  resources:
    requests:
      cpu: 50m
      memory: 96Mi
    limits:
      memory: 512Mi

crds:
  # -- Installs and upgrades the definitions of Testnet and ChaosExperiment. Enable it for one release in each cluster.
  enabled: true
  # -- Keeps the definitions, and with them all Testnets, when the release is uninstalled.
  keep: true

rbac:
  # -- Creates the operator's roles. Otherwise you have to give it these permissions yourself.
  create: true
  # -- Adds Testnets and ChaosExperiments to the cluster's roles view, edit and admin. Enable it for one release in each cluster.
  userRoles: true
  # -- Lets experiments run commands and other images, if their authors may run pods. It needs `create`, and adds an admission policy
  # and roles to the whole cluster.
  commands: true
  # -- Keeps the operator and the runners away from the Secrets, pods and other objects of other applications, by an admission policy
  # for the whole cluster. It needs `create`, and can be turned off only together with `watch.namespaces`.
  confine: true

serviceAccount:
  create: true
  # -- The operator's full name when empty, or `default` when none is created.
  name: ''
  annotations: {}

readApi:
  # -- Users, groups and service accounts that may read the nodes, heads and peers of all served Testnets through the API server's
  # service proxy. These are subjects of a RoleBinding, as `[{ kind: Group, name: developers, apiGroup: rbac.authorization.k8s.io }]`.
  subjects: []

service:
  annotations: {}

# -- Opens only the operator's ports for metrics and the read API.
networkPolicy:
  enabled: true

# Needs the Prometheus operator's definitions.
podMonitor:
  # -- Lets Prometheus scrape the operator, the net agents, the nodes of testnets, and the runners of experiments. For nodes
  # `nodes.scraper` must admit Prometheus too.
  enabled: false
  interval: 15s
  # -- Labels by which your Prometheus selects PodMonitors.
  labels: {}

# -- For Prometheus without its operator: sets the annotations `prometheus.io/scrape`, `port` and `path` on the pods of the operator, nodes
# and runners. Net agents are not scraped. Has no effect with `podMonitor.enabled`. Changing
# it restarts the nodes of every testnet, one after the other.
scrapeAnnotations: false

# Needs the Prometheus operator's definitions.
prometheusRule:
  # -- Creates alerts about testnets, faults and the operator (docs/alerts).
  enabled: false
  # -- Labels by which your Prometheus selects PrometheusRules.
  labels: {}
  # -- URL at which you serve the pages of docs/alerts, as `https://...`. When empty, annotations have their paths in the repository.
  runbooks: ''

# Grafana dashboards in ConfigMaps, for the sidecar of Grafana's chart (docs/guides/grafana.md).
dashboards:
  enabled: false
  # -- Labels by which your Grafana's sidecar selects ConfigMaps.
  labels:
    grafana_dashboard: '1'
  # -- Annotations for the sidecar, as `{ grafana_folder: Trellis }`.
  annotations: {}
  # -- Namespace that the sidecar reads; the release's namespace when empty.
  namespace: ''

resources:
  requests:
    cpu: 50m
    memory: 128Mi
  limits:
    memory: 512Mi

# -- Labels of every object of the chart.
commonLabels: {}
deploymentAnnotations: {}
podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []
priorityClassName: ''

test:
  # -- Seconds until the testnet of `helm test` must be Ready.
  timeoutSeconds: 110
