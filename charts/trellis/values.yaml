# The values of the chart. values.schema.json refuses any value that is not listed here.

# -- Replaces the chart's name in the names of objects.
nameOverride: ''
# -- Replaces the prefix of the names of all objects. By default the prefix is the release's name, followed by the
# chart's name unless the release's name already contains it.
fullnameOverride: ''
# -- Helm passes these values down from a parent chart. This chart ignores them.
global: {}

# The operator's image.
image:
  repository: trellis-operator
  # -- If the tag is empty, the chart's appVersion is used.
  tag: ''
  # -- A digest such as `sha256:...`. It takes precedence over the tag.
  digest: ''
  pullPolicy: IfNotPresent
# -- Pull secrets in the release's namespace, such as `[{ name: registry }]`.
imagePullSecrets: []
# -- The architecture of Trellis' images, such as `amd64`. All pods then run only on machines of that architecture.
# `trellis install` sets it. Leave it empty if the images exist for every architecture in the cluster.
architecture: ''

# -- The number of operator pods. One is the leader, and the others are standbys. With more than one, the chart adds a
# PodDisruptionBudget and spreads the pods over machines.
replicas: 1

watch:
  # -- The namespaces whose Testnets the operator serves. An empty list means all namespaces. If you name some, the
  # operator has no permissions in the others, and detects a lost machine only when Kubernetes does.
  namespaces: []

# -- How many Testnets the operator reconciles at the same time.
concurrency: 4
# -- The operator's log level: error, warn, info or debug.
logLevel: info

# Defaults for the nodes of all testnets. They apply unless a Testnet sets its own values.
nodes:
  image:
    repository: trellis-node
    # -- If the tag is empty, the chart's appVersion is used.
    tag: ''
    digest: ''
    pullPolicy: IfNotPresent
  # -- Pull secrets in the namespaces of the Testnets, such as `[{ name: registry }]`.
  imagePullSecrets: []
  resources:
    requests:
      cpu: 50m
      memory: 192Mi
    limits:
      memory: 512Mi
  # -- Settings for the pods of nodes: `labels`, `annotations`, `nodeSelector`, `tolerations`, `affinity`,
  # `topologySpreadConstraints`, `priorityClassName` and `serviceAccountName` (docs/guides/kubernetes/platform.md), and
  # the fields of docs/guides/kubernetes/own-image.md. A change restarts the nodes of every testnet, one after the
  # other.
  pod: {}
  # -- Selects the pods that may scrape the metrics of nodes, by the labels of their namespace and their own labels. If
  # it is empty, none may.
  # For example:
  # `{ namespace: { kubernetes.io/metadata.name: monitoring }, pod: { app.kubernetes.io/name: prometheus } }`.
  scraper: {}

# Limits on what a Testnet may ask for (docs/guides/kubernetes/platform.md). Each list has the allowed values, and the
# operator refuses a Testnet that has any other. The entry `'*'` allows everything. A `*` within an entry stands for any
# characters except `/`. The limits do not apply to `nodes.pod` and `runner.pod`.
limits:
  # -- Keys of the labels of pods. Do not allow a label by which a Service or a network policy selects pods.
  podLabels: [user.trellis.dev/*]
  # -- Keys of the annotations of pods. Take care, because annotations can make webhooks add containers, volumes and
  # credentials.
  podAnnotations: [user.trellis.dev/*]
  # -- Names of PriorityClasses.
  priorityClasses: []
  # -- Keys of the taints that pods may tolerate.
  tolerations: []
  # -- Names of the service accounts of nodes. Any user who can write a Testnet can act as these accounts.
  serviceAccounts: []
  # -- Names of the Secrets that pods may use: as pull secrets, variables or volumes. Any user who can write a Testnet can read them.
  secrets: [trellis-user-*]
  # -- Names of the ConfigMaps that pods may use. Any user who can write a Testnet can read them.
  configMaps: [trellis-user-*]
  # -- Names of the PersistentVolumeClaims that pods may use, and of the sources that an ephemeral volume may copy. Any
  # user who can write a Testnet can read them.
  volumeClaims: [trellis-user-*]
  # -- Destinations of `pod.egress`: `namespace` for the pods of the testnet's namespace, `cluster` for those of others, and ranges of addresses.
  egress: [namespace]
  # -- Types of the Services of `expose`: ClusterIP, NodePort, LoadBalancer.
  serviceTypes: [ClusterIP]
  # -- The address ranges from which a NodePort or a LoadBalancer may accept callers.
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
  # -- Settings for the runner's pod. It has the fields of `nodes.pod`, except those for images. If you set
  # `serviceAccountName`, that account must exist in each namespace, and gets the permissions of a runner. Otherwise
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
  # -- The store deletes a result this many days after its run has ended.
  retentionDays: 30
  # -- The size of the volume. Results may take nine tenths of this size, and the same limit applies in a bucket. Beyond
  # it the store deletes old results, and those of failed runs last.
  size: 10Gi
  volume:
    # -- `auto` creates a PersistentVolumeClaim, unless Helm sees that the cluster has no default storage class. `helm
    # template` and Argo CD cannot see that, so if you use them with such a cluster, set `false`. Without a volume or a
    # bucket, results are lost together with the store's pod.
    enabled: auto
    # -- The storage class. If it is empty, the cluster's default is used.
    className: ''
    # -- The name of your own PersistentVolumeClaim in the release's namespace, which the store then uses.
    existingClaim: ''
  # An S3-compatible bucket instead of a volume.
  bucket:
    # -- `https://NAME.s3.REGION.amazonaws.com` or `https://HOST/NAME`. The bucket must exist.
    url: ''
    # -- The prefix of all keys in the bucket. It must end in a slash, and no two releases may share it.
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
  # -- Installs the net agents. Clients then connect directly, including over UDP, and faults act on real packets. An
  # agent runs as root in the machine's PID namespace, with the capabilities SYS_ADMIN, SYS_PTRACE, NET_ADMIN and KILL.
  # The pods of testnets need no privileges.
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
    # -- If the tag is empty, the chart's appVersion is used.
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
  # -- Creates the operator's roles. If you turn this off, you have to give the operator these permissions yourself.
  create: true
  # -- Adds Testnets and ChaosExperiments to the cluster's roles view, edit and admin. Enable it for one release in each cluster.
  userRoles: true
  # -- Lets experiments run commands and other images, if their authors may run pods. It needs `create`, and adds an admission policy
  # and roles to the whole cluster.
  commands: true
  # -- Adds an admission policy for the whole cluster, which keeps the operator and the runners away from the Secrets,
  # pods and other objects of other applications. It needs `create`. You can turn it off only if you set
  # `watch.namespaces`.
  confine: true

serviceAccount:
  create: true
  # -- The name of the operator's service account. If it is empty, the account is named like the operator, or is
  # `default` if `create` is false.
  name: ''
  annotations: {}

readApi:
  # -- Users, groups and service accounts that may read the nodes, heads and peers of all served Testnets through the API server's
  # service proxy. These are subjects of a RoleBinding, as `[{ kind: Group, name: developers, apiGroup: rbac.authorization.k8s.io }]`.
  subjects: []

service:
  annotations: {}

# -- Adds a NetworkPolicy that admits traffic to the operator only on its ports for metrics and the read API.
networkPolicy:
  enabled: true

# This needs the custom resource definitions of the Prometheus operator.
podMonitor:
  # -- Lets Prometheus scrape the operator, the net agents, the nodes of testnets, and the runners of experiments. To
  # scrape nodes, you must also admit Prometheus with `nodes.scraper`.
  enabled: false
  interval: 15s
  # -- Labels by which your Prometheus selects PodMonitors.
  labels: {}

# -- Sets the annotations `prometheus.io/scrape`, `port` and `path` on the pods of the operator, the nodes and the
# runners, for a Prometheus that runs without its operator. Net agents are not scraped. This has no effect if
# `podMonitor.enabled` is set. A change restarts the nodes of every testnet, one after the other.
scrapeAnnotations: false

# This needs the custom resource definitions of the Prometheus operator.
prometheusRule:
  # -- Creates alerts about testnets, faults and the operator (docs/alerts).
  enabled: false
  # -- Labels by which your Prometheus selects PrometheusRules.
  labels: {}
  # -- The URL at which you serve the pages of docs/alerts, such as `https://...`. If it is empty, each alert names the
  # path of its page in the repository.
  runbooks: ''

# Grafana dashboards in ConfigMaps, for the sidecar of Grafana's chart (docs/guides/grafana.md).
dashboards:
  enabled: false
  # -- Labels by which your Grafana's sidecar selects ConfigMaps.
  labels:
    grafana_dashboard: '1'
  # -- Annotations for the sidecar, as `{ grafana_folder: Trellis }`.
  annotations: {}
  # -- The namespace that Grafana's sidecar reads. If it is empty, the release's namespace is used.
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
  # -- The testnet of `helm test` must become Ready within this many seconds.
  timeoutSeconds: 110
