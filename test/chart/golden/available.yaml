---
# Source: trellis/templates/network-policy.yaml
# Limits only the ports, because no selector matches the addresses of the API server's proxy and the kubelet.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: trellis-operator
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: trellis-operator
      app.kubernetes.io/instance: trellis
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 8081
          protocol: TCP
        - port: 8082
          protocol: TCP
---
# Source: trellis/templates/results.yaml
# Limits only the port, because no selector matches the API server's proxy. The store checks every request itself.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: trellis-results
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-results
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: trellis-results
      app.kubernetes.io/instance: trellis
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - port: 8083
          protocol: TCP
  # The store must reach the API server and the bucket, even if the namespace denies all egress.
  egress:
    - {}
---
# Source: trellis/templates/pod-disruption-budget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: trellis-operator
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: trellis-operator
      app.kubernetes.io/instance: trellis
  unhealthyPodEvictionPolicy: AlwaysAllow
---
# Source: trellis/templates/results-roles.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: trellis-results
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-results
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
automountServiceAccountToken: false
---
# Source: trellis/templates/service-account.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: trellis-operator
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
# Only the operator's pods mount the token.
automountServiceAccountToken: false
---
# Source: trellis/templates/configuration.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: trellis-operator
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
data:
  config.json: |
    {
      "concurrency": 4,
      "lease": "trellis-operator",
      "limits": {
        "configMaps": [
          "trellis-user-*"
        ],
        "egress": [
          "namespace"
        ],
        "experimentImages": [],
        "exposeAnnotations": [
          "user.trellis.dev/*"
        ],
        "hosts": [],
        "podAnnotations": [
          "user.trellis.dev/*"
        ],
        "podLabels": [
          "user.trellis.dev/*"
        ],
        "priorityClasses": [],
        "secrets": [
          "trellis-user-*"
        ],
        "serviceAccounts": [],
        "serviceTypes": [
          "ClusterIP"
        ],
        "sourceRanges": [
          "10.0.0.0/8",
          "172.16.0.0/12",
          "192.168.0.0/16",
          "fc00::/7"
        ],
        "tlsSecrets": [],
        "tolerations": [],
        "volumeClaims": [
          "trellis-user-*"
        ]
      },
      "listen": {
        "api": 8082,
        "health": 8081
      },
      "logLevel": "info",
      "namespace": "trellis-system",
      "namespaces": [],
      "nodes": {
        "image": "registry.example:5000/trellis/node:v1.2.3",
        "imagePullPolicy": "IfNotPresent",
        "imagePullSecrets": [
          "registry"
        ],
        "resources": {
          "limits": {
            "memory": "1Gi"
          },
          "requests": {
            "cpu": "100m",
            "memory": "256Mi"
          }
        }
      },
      "operator": {
        "namespace": {
          "kubernetes.io/metadata.name": "trellis-system"
        },
        "pod": {
          "app.kubernetes.io/instance": "trellis",
          "app.kubernetes.io/name": "trellis-operator"
        }
      },
      "runner": {
        "commands": "trellis-commands",
        "image": "registry.example:5000/trellis/operator@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
        "imagePullPolicy": "Always",
        "imagePullSecrets": [
          "registry"
        ],
        "resources": {
          "limits": {
            "memory": "2Gi"
          },
          "requests": {
            "cpu": "100m",
            "memory": "192Mi"
          }
        },
        "results": "http://trellis-results.trellis-system.svc:8083",
        "role": {
          "kind": "ClusterRole",
          "name": "trellis-runner"
        }
      }
    }
---
# Source: trellis/templates/results.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: trellis-results
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-results
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
  annotations:
    kubernetes.io/description: If this claim stays Pending, set results.volume.className, results.bucket, or results.volume.enabled=false.
    # The results outlive the release, and the next one finds them.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Delete=false
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 10Gi
---
# Source: trellis/templates/commands.yaml
# The operator binds this role only to the runners of experiments that have passed the policy.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: trellis-commands
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
rules:
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, create]
---
# Source: trellis/templates/commands.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: trellis-commands-operator
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    resourceNames: [trellis-commands]
    verbs: [get]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [trellis-commands]
    verbs: [bind]
---
# Source: trellis/templates/results-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: trellis-results
  labels:
    app.kubernetes.io/name: trellis-results
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
rules:
  # The store checks the tokens of runners.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [trellis--results]
    verbs: [create, patch]
---
# Source: trellis/templates/roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: trellis-operator
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
rules:
  - apiGroups: [trellis.dev]
    resources: [testnets]
    # The operator deletes a Testnet when its ttl has expired.
    verbs: [list, watch, delete]
  - apiGroups: [trellis.dev]
    resources: [testnets/status]
    verbs: [patch]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, list, watch, create, patch, delete]
  # An experiment that gates a release waits until these workloads have updated the pods that a Testnet selects.
  - apiGroups: [apps]
    resources: [deployments, daemonsets]
    verbs: [get]
  - apiGroups: ['']
    resources: [services, configmaps]
    verbs: [get, list, watch, create, patch, delete]
  # The operator cannot get, list or watch Secrets. The policy in confinement.yaml limits the other verbs to its own
  # Secrets.
  - apiGroups: ['']
    resources: [secrets]
    verbs: [create, patch, delete]
  # The objects of a testnet.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch, create, patch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies, ingresses]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [httproutes]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: ['']
    resources: [pods]
    # The operator deletes a pod that its StatefulSet would not replace. It patches a pod to restore its image if a runner
    # has failed to do so.
    verbs: [list, watch, delete, patch]
  # The operator reads the label by which a namespace lets Testnets select its pods. In a Role, this covers only that
  # Role's namespace.
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [get]
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [list, watch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [list, watch, create, patch]
  - apiGroups: [trellis.dev]
    resources: [chaosexperiments]
    # The operator creates and deletes the runs of a schedule or of repeats.
    verbs: [get, list, watch, create, delete]
  - apiGroups: [trellis.dev]
    resources: [chaosexperiments/status]
    verbs: [patch]
  - apiGroups: [batch]
    resources: [jobs]
    # The operator deletes the Job of an experiment that is aborted or over.
    verbs: [get, list, watch, create, delete]
  - apiGroups: ['']
    resources: [serviceaccounts]
    verbs: [get, create, delete]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [get, create, delete]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [trellis-runner]
    verbs: [bind]
  # The operator watches Kubernetes nodes to detect lost machines.
  - apiGroups: ['']
    resources: [nodes]
    verbs: [list, watch]
---
# Source: trellis/templates/roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: trellis-runner
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
  annotations:
    # Experiments that are running when the release is uninstalled still need this role.
    helm.sh/resource-policy: keep
rules:
  - apiGroups: [trellis.dev]
    resources: [chaosexperiments, testnets]
    verbs: [get]
  - apiGroups: [trellis.dev]
    resources: [chaosexperiments/status]
    verbs: [patch]
  # The runner reads the logs of the nodes for the evidence, without the lines of earlier experiments.
  - apiGroups: ['']
    resources: [pods/log]
    verbs: [get]
  - apiGroups: [trellis.dev]
    resources: [chaosexperiments]
    verbs: [list]
  # The runner needs these for its journal, and for the genesis of the testnet.
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [get, create, patch]
  - apiGroups: ['']
    resources: [pods]
    # Some faults delete pods, and others patch them to replace their images.
    verbs: [list, watch, delete, patch]
  # For pods that a Testnet selects, the runner reads whether their namespace has opted in, and at which addresses their
  # peers dial them.
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [get]
  - apiGroups: ['']
    resources: [services]
    verbs: [list]
  # The runner reads why a kubelet has ended a container, and reports when its own faults begin and end.
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [list, watch, create, patch]
---
# Source: trellis/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: trellis-view
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
    rbac.authorization.k8s.io/aggregate-to-view: 'true'
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
rules:
  - apiGroups: [trellis.dev]
    resources: [testnets, chaosexperiments]
    verbs: [get, list, watch]
---
# Source: trellis/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: trellis-edit
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
rules:
  - apiGroups: [trellis.dev]
    resources: [testnets, chaosexperiments]
    verbs: [create, update, patch, delete, deletecollection]
---
# Source: trellis/templates/commands.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: trellis-commands-operator
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: trellis-commands-operator
subjects:
  - kind: ServiceAccount
    name: trellis-operator
    namespace: trellis-system
---
# Source: trellis/templates/results-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: trellis-results
  labels:
    app.kubernetes.io/name: trellis-results
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: trellis-results
subjects:
  - kind: ServiceAccount
    name: trellis-results
    namespace: trellis-system
---
# Source: trellis/templates/roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: trellis-operator
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: trellis-operator
subjects:
  - kind: ServiceAccount
    name: trellis-operator
    namespace: trellis-system
---
# Source: trellis/templates/results-roles.yaml
# Lets users reach the store. It shows the results of a namespace only to those who can read the key in that namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: trellis-results-proxy
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-results
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
rules:
  - apiGroups: ['']
    resources: [services/proxy]
    resourceNames: ['trellis-results:api']
    verbs: [get]
---
# Source: trellis/templates/roles.yaml
# This role covers the lease of the leader election, in the operator's own namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: trellis-operator-lease
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
rules:
  # `create` cannot be limited to a name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [trellis-operator]
    verbs: [get, update]
---
# Source: trellis/templates/roles.yaml
# This role lets the operator detect lost machines sooner, by the leases that their kubelets renew.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: trellis-operator
  namespace: kube-node-lease
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list, watch]
---
# Source: trellis/templates/user-roles.yaml
# Allows reading the operator's read API, which has no secrets and accepts no writes.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: trellis-read-api
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
rules:
  - apiGroups: ['']
    resources: [services/proxy]
    resourceNames: ['trellis-operator:api']
    verbs: [get]
---
# Source: trellis/templates/results-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: trellis-results-proxy
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-results
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: trellis-results-proxy
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: system:authenticated
---
# Source: trellis/templates/roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: trellis-operator-lease
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: trellis-operator-lease
subjects:
  - kind: ServiceAccount
    name: trellis-operator
    namespace: trellis-system
---
# Source: trellis/templates/roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: trellis-operator
  namespace: kube-node-lease
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: trellis-operator
subjects:
  - kind: ServiceAccount
    name: trellis-operator
    namespace: trellis-system
---
# Source: trellis/templates/results.yaml
apiVersion: v1
kind: Service
metadata:
  name: trellis-results
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-results
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: trellis-results
    app.kubernetes.io/instance: trellis
  ports:
    - name: api
      port: 8083
      targetPort: api
---
# Source: trellis/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: trellis-operator
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
  ports:
    - name: api
      port: 8082
      targetPort: api
    - name: metrics
      port: 8081
      targetPort: metrics
---
# Source: trellis/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: trellis-operator
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
  annotations:
    example.org/owner: protocol
spec:
  replicas: 2
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: trellis-operator
      app.kubernetes.io/instance: trellis
  template:
    metadata:
      labels:
        app.kubernetes.io/name: trellis-operator
        app.kubernetes.io/instance: trellis
        app.kubernetes.io/version: "0.1.0"
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/part-of: trellis
        helm.sh/chart: trellis-0.1.0
        team: protocol
        zone: tools
      annotations:
        kubectl.kubernetes.io/default-container: operator
        # The operator reads its configuration only at start: a change must replace the pod.
        checksum/configuration: e6596f1c56f422ac5879dc82f9a8cdba15135af9e6339773b93442fcf4d16610
        example.org/scrape: "no"
    spec:
      serviceAccountName: trellis-operator
      automountServiceAccountToken: true
      enableServiceLinks: false
      # The operator finishes its work and releases the lease within 28 s.
      terminationGracePeriodSeconds: 30
      imagePullSecrets:
        - name: registry
      priorityClassName: system-cluster-critical
      nodeSelector:
        kubernetes.io/os: linux
      tolerations:
        - effect: NoSchedule
          key: tools
          operator: Exists
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - preference:
              matchExpressions:
              - key: tools
                operator: Exists
            weight: 1
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: trellis-operator
              app.kubernetes.io/instance: trellis
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: registry.example:5000/trellis/operator@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
          imagePullPolicy: Always
          args: [--config, /etc/trellis-operator/config.json]
          ports:
            - name: metrics
              containerPort: 8081
            - name: api
              containerPort: 8082
          startupProbe:
            httpGet:
              path: /healthz
              port: metrics
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /healthz
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 1
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          # Puts the last log lines of a crash into the pod's status.
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - name: configuration
              mountPath: /etc/trellis-operator
              readOnly: true
      volumes:
        - name: configuration
          configMap:
            name: trellis-operator
---
# Source: trellis/templates/results.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: trellis-results
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-results
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
spec:
  # The store keeps the index of the results in memory, so two must never run at once. While it is replaced, runners and
  # commands wait.
  replicas: 1
  strategy:
    type: Recreate
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: trellis-results
      app.kubernetes.io/instance: trellis
  template:
    metadata:
      labels:
        app.kubernetes.io/name: trellis-results
        app.kubernetes.io/instance: trellis
        app.kubernetes.io/version: "0.1.0"
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/part-of: trellis
        helm.sh/chart: trellis-0.1.0
        team: protocol
        zone: tools
      annotations:
        example.org/scrape: "no"
    spec:
      serviceAccountName: trellis-results
      automountServiceAccountToken: true
      enableServiceLinks: false
      imagePullSecrets:
        - name: registry
      priorityClassName: system-cluster-critical
      nodeSelector:
        kubernetes.io/os: linux
      tolerations:
        - effect: NoSchedule
          key: tools
          operator: Exists
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - preference:
              matchExpressions:
              - key: tools
                operator: Exists
            weight: 1
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: results
          image: registry.example:5000/trellis/operator@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
          imagePullPolicy: Always
          command: [/usr/local/bin/node, /app/results.js]
          args:
            - "{\"folder\":\"/var/lib/trellis-results\",\"keptIn\":\"volume\",\"namespaces\":[],\"port\":8083,\"retentionDays\":30,\"service\":\"trellis-system/trellis-results\",\"size\":\"10Gi\"}"
          ports:
            - name: api
              containerPort: 8083
          # The store listens only after it has read its index.
          startupProbe:
            tcpSocket:
              port: api
            periodSeconds: 1
            failureThreshold: 600
          livenessProbe:
            httpGet:
              path: /v1/store
              port: api
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            tcpSocket:
              port: api
            periodSeconds: 5
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 10m
              memory: 96Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - name: results
              mountPath: /var/lib/trellis-results
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: trellis-results
---
# Source: trellis/templates/commands.yaml
# Only those who may run pods themselves may write the fields by which an experiment runs a program (SECURITY.md).
# It covers all namespaces, because the operator may serve more of them later.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: trellis-commands
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [trellis.dev]
        apiVersions: ['*']
        operations: [CREATE, UPDATE]
        resources: [chaosexperiments, chaosexperiments/status]
  variables:
    - name: spec
      expression: dyn(object.spec)
    - name: varied
      expression: 'has(variables.spec.variations) ? variables.spec.variations : dyn({})'
    - name: images
      expression: "\"^()$\""
    # A script is JSON in an annotation, which a CEL expression cannot parse. So a script may use privileged fields only
    # if the experiment also has this annotation.
    - name: isScriptPrivileged
      expression: dyn(object).metadata.?annotations[?'trellis.dev/privileged-script'].hasValue()
    - name: privileged
      expression: |-
        // Generated from chaos/experiment/privileges.ts by `npm run generate`.
        [
          (has(variables.spec.faults) && variables.spec.faults.exists(item, has(item.run) && true) ||
            variables.varied.exists(path, path.matches('^faults[.][^.]+[.]run([.]|$)') && variables.varied[path].exists(value, true))) ? 'spec.faults[].run' : '',
          (has(variables.spec.faults) && variables.spec.faults.exists(item, has(item.restart) && has(item.restart.run) && true) ||
            variables.varied.exists(path, path.matches('^faults[.][^.]+[.]restart[.]run([.]|$)') && variables.varied[path].exists(value, true))) ? 'spec.faults[].restart.run' : '',
          (has(variables.spec.faults) && variables.spec.faults.exists(item, has(item.restart) && has(item.restart.files) && true) ||
            variables.varied.exists(path, path.matches('^faults[.][^.]+[.]restart[.]files([.]|$)') && variables.varied[path].exists(value, true))) ? 'spec.faults[].restart.files' : '',
          (has(variables.spec.faults) && variables.spec.faults.exists(item, has(item.replace) && has(item.replace.command) && true) ||
            variables.varied.exists(path, path.matches('^faults[.][^.]+[.]replace[.]command([.]|$)') && variables.varied[path].exists(value, true))) ? 'spec.faults[].replace.command' : '',
          (has(variables.spec.faults) && variables.spec.faults.exists(item, has(item.replace) && has(item.replace.args) && true) ||
            variables.varied.exists(path, path.matches('^faults[.][^.]+[.]replace[.]args([.]|$)') && variables.varied[path].exists(value, true))) ? 'spec.faults[].replace.args' : '',
          (has(variables.spec.faults) && variables.spec.faults.exists(item, has(item.upgrade) && has(item.upgrade.command) && true) ||
            variables.varied.exists(path, path.matches('^faults[.][^.]+[.]upgrade[.]command([.]|$)') && variables.varied[path].exists(value, true))) ? 'spec.faults[].upgrade.command' : '',
          (has(variables.spec.faults) && variables.spec.faults.exists(item, has(item.upgrade) && has(item.upgrade.args) && true) ||
            variables.varied.exists(path, path.matches('^faults[.][^.]+[.]upgrade[.]args([.]|$)') && variables.varied[path].exists(value, true))) ? 'spec.faults[].upgrade.args' : '',
          (has(variables.spec.checks) && variables.spec.checks.exists(item, true) ||
            variables.varied.exists(path, path.matches('^checks[.][^.]+([.]|$)') && variables.varied[path].exists(value, true))) ? 'spec.checks[]' : '',
          (has(variables.spec.workload) && true ||
            variables.varied.exists(path, path.matches('^workload([.]|$)') && variables.varied[path].exists(value, true))) ? 'spec.workload' : '',
          (has(variables.spec.faults) && variables.spec.faults.exists(item, has(item.replace) && has(item.replace.image) && !string(item.replace.image).matches(variables.images)) ||
            variables.varied.exists(path, path.matches('^faults[.][^.]+[.]replace[.]image([.]|$)') && variables.varied[path].exists(value, !string(value).matches(variables.images)))) ? 'spec.faults[].replace.image' : '',
          (has(variables.spec.faults) && variables.spec.faults.exists(item, has(item.upgrade) && has(item.upgrade.image) && !string(item.upgrade.image).matches(variables.images)) ||
            variables.varied.exists(path, path.matches('^faults[.][^.]+[.]upgrade[.]image([.]|$)') && variables.varied[path].exists(value, !string(value).matches(variables.images)))) ? 'spec.faults[].upgrade.image' : ''
        ].filter(field, field != '') +
        (variables.isScriptPrivileged ? ['the annotation trellis.dev/privileged-script'] : [])
    - name: onlyStops
      expression: >-
        oldObject != null &&
        (!variables.isScriptPrivileged || ['trellis.dev/script', 'trellis.dev/privileged-script'].all(key,
          dyn(object).metadata.?annotations[?key] == dyn(oldObject).metadata.?annotations[?key])) &&
        dyn(oldObject.spec).all(field, field in variables.spec) &&
        variables.spec.all(field, field == 'abort' || (field == 'suspend' && variables.spec.suspend) ||
          (field in dyn(oldObject.spec) && variables.spec[field] == dyn(oldObject.spec)[field]))
    - name: advice
      expression: >-
        variables.privileged[0] + ' runs your own program or request beside the keys of the testnet: remove it, ' +
        (variables.privileged[0].endsWith('.image') ? "use an image of limits.experimentImages in the operator's chart, " : '') +
        'or ask for the permission to '
  # The operator, which creates the runs of a schedule, passes these checks with its own permissions. They are separate
  # expressions because one expression may ask the authorizer only twice.
  validations:
    - expression: >-
        size(variables.privileged) == 0 || variables.onlyStops ||
        authorizer.group('').resource('pods').namespace(request.namespace).check('create').allowed() ||
        authorizer.group('batch').resource('jobs').namespace(request.namespace).check('create').allowed()
      reason: Forbidden
      messageExpression: variables.advice + 'create pods or jobs in this namespace'
    # The permission to patch counts as reading, because the answer to a patch contains the Secret.
    - expression: >-
        size(variables.privileged) == 0 || variables.onlyStops ||
        authorizer.group('').resource('secrets').namespace(request.namespace).check('get').allowed() ||
        authorizer.group('').resource('secrets').namespace(request.namespace).check('patch').allowed()
      reason: Forbidden
      messageExpression: variables.advice + 'get secrets in this namespace'
    # Only the operator may write `status.plan`, because it has the Testnet's spec for the runner, and the time at which
    # the faults end.
    - expression: >-
        oldObject == null || !dyn(object).?status.?plan.hasValue() || dyn(object).?status.?plan == dyn(oldObject).?status.?plan ||
        authorizer.group('apps').resource('statefulsets').namespace(request.namespace).check('create').allowed()
      reason: Forbidden
      message: status.plan is written by the operator only
---
# Source: trellis/templates/confinement.yaml
# Roles cannot select objects by label, so this policy keeps the operator and the runners away from the objects of other
# applications (SECURITY.md).
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: trellis-confinement
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
spec:
  failurePolicy: Fail
  matchConstraints:
    # Otherwise the operator's events would match as those of the core group, and it could not count their repeats.
    matchPolicy: Exact
    resourceRules:
      - apiGroups: ['', apps, batch, policy, networking.k8s.io, gateway.networking.k8s.io, rbac.authorization.k8s.io]
        apiVersions: ['*']
        operations: [CREATE, UPDATE, DELETE]
        resources: ['*']
        scope: Namespaced
      - apiGroups: [trellis.dev]
        apiVersions: ['*']
        operations: [UPDATE]
        resources: [chaosexperiments/status]
  matchConditions:
    - name: operator-or-runner
      expression: >-
        request.userInfo.username == "system:serviceaccount:trellis-system:trellis-operator" ||
        request.userInfo.username.matches('^system:serviceaccount:[^:]+:.+--runner$')
  variables:
    - name: isOperator
      expression: request.userInfo.username == "system:serviceaccount:trellis-system:trellis-operator"
    - name: kind
      expression: request.resource.resource
    - name: old
      expression: dyn(oldObject).metadata
    - name: labels
      expression: variables.old.?labels.orValue({})
    - name: isOurs
      expression: >-
        variables.labels[?'app.kubernetes.io/managed-by'].orValue('') == 'trellis-operator' ||
        variables.old.?ownerReferences.orValue([]).exists(owner, owner.apiVersion.startsWith('trellis.dev/'))
    # This is true when a runner deletes a pod that a Testnet selects, for `kill: { how: pod }`. A policy cannot read
    # that Testnet, so the runner itself compares the labels.
    - name: killsSelected
      expression: >-
        !variables.isOperator && request.operation == 'DELETE' && variables.kind == 'pods' &&
        dyn(namespaceObject).metadata.?labels[?'trellis.dev/attach'].orValue('') == 'allowed' &&
        variables.labels[?'app.kubernetes.io/part-of'].orValue('') != 'trellis' &&
        variables.old.?ownerReferences.orValue([]).exists(owner, owner.?controller.orValue(false) && !(owner.kind in ['Job', 'Node'])) &&
        !dyn(oldObject).spec.?hostNetwork.orValue(false) && !dyn(oldObject).spec.?hostPID.orValue(false)
    # This is the name of the experiment if the caller is a runner with an account of its own, and otherwise empty.
    - name: experiment
      expression: >-
        request.userInfo.username.endsWith('--runner') ?
        request.userInfo.username.substring(request.userInfo.username.lastIndexOf(':') + 1, size(request.userInfo.username) - 8) : ''
    # This is the spec of the new pod, or the pod template of a Job or StatefulSet. An update of an existing pod cannot
    # add anything that the rules below forbid.
    - name: pods
      expression: >-
        object == null ? dyn([]) : variables.kind in ['jobs', 'statefulsets'] ? dyn([dyn(object).spec.template.spec]) :
        variables.kind == 'pods' && oldObject == null ? dyn([dyn(object).spec]) : dyn([])
    # Anything that the chart's own values name, such as a pull secret, is allowed.
    - name: ofChart
      expression: "\"[{},[{\\\"name\\\":\\\"registry\\\"}],{}]\""
    # This pattern matches the Secrets that the operator creates for testnets, and those that `limits.secrets` allows.
    - name: secrets
      expression: "\"(--testnet|--setup[.]\\\\w+|-[^.]+[.]([0-9a-f]{10}|env))$|^(trellis-user-[^/]*)$\""
    - name: accounts
      expression: "\"^default$|^()$\""
    - name: runnerAccount
      expression: "\"--runner$|^()$\""
    - name: containers
      expression: >-
        variables.pods.map(pod, pod.containers + pod.?initContainers.orValue([]))[?0].orValue([])
    - name: volumes
      expression: variables.pods[?0].?volumes.orValue([])
  validations:
    # This also protects Secrets from being read, because the answer to a patch or a deletion contains the object.
    - expression: oldObject == null || variables.kind == 'chaosexperiments' || variables.isOurs || variables.killsSelected
      reason: Forbidden
      message: this is not an object of Trellis
    # Kubernetes would fill a Secret of another type with the token of a service account.
    - expression: object == null || variables.kind != 'secrets' || dyn(object).type == 'Opaque'
      reason: Forbidden
      message: the Secrets of Trellis have the type Opaque
    - expression: >-
        variables.isOperator || oldObject == null || variables.killsSelected ||
        (variables.kind == 'pods' ?
          'trellis.dev/testnet' in variables.labels || variables.labels[?'app.kubernetes.io/name'].orValue('') == 'trellis-command' :
          variables.kind == 'chaosexperiments' ? variables.experiment in ['', string(variables.old.name)] :
          'trellis.dev/experiment' in variables.labels && variables.experiment in ['', string(variables.labels['trellis.dev/experiment'])])
      reason: Forbidden
      message: a runner may change only the pods of nodes and steps, and the objects of its own experiment
    # The remaining rules keep the operator and the runners from gaining permissions through the pods that they create.
    # Kubernetes gives a pod the pull secrets of its service account.
    - expression: >-
        (variables.volumes.filter(volume, has(volume.secret)).map(volume, [volume.secret.secretName]) +
          variables.pods.filter(pod, variables.kind != 'pods').map(pod, pod.?imagePullSecrets.orValue([]).map(secret, secret.name)) +
          variables.containers.map(container, container.?envFrom.orValue([]).filter(from, has(from.secretRef)).map(from, from.secretRef.name)) +
          variables.containers.map(container,
            container.?env.orValue([]).filter(env, env.?valueFrom.?secretKeyRef.hasValue()).map(env, env.valueFrom.secretKeyRef.name))
        ).all(names, names.all(name, string(name).matches(variables.secrets) || variables.ofChart.contains('ame":"' + string(name) + '"')))
      reason: Forbidden
      message: the pods of Trellis use only the Secrets of testnets, and those in limits.secrets of its chart
    - expression: >-
        variables.pods.all(pod, [string(pod.?serviceAccountName.orValue('default'))].all(name,
          name.matches(variables.runnerAccount) ||
          (!pod.?automountServiceAccountToken.orValue(true) && !variables.volumes.exists(volume, has(volume.projected)) &&
            (name.matches(variables.accounts) || variables.ofChart.contains('AccountName":"' + name + '"')))))
      reason: Forbidden
      message: only runners get a token, and other pods only the service accounts in limits.serviceAccounts of the chart
    - expression: >-
        variables.pods.all(pod, !pod.?hostNetwork.orValue(false) && !pod.?hostPID.orValue(false) && !pod.?hostIPC.orValue(false)) &&
        variables.volumes.all(volume,
          volume.all(field, field in ['name', 'configMap', 'secret', 'emptyDir', 'persistentVolumeClaim', 'ephemeral', 'projected']) &&
          !volume.?projected.?sources.orValue([]).exists(source, has(source.secret))) &&
        variables.containers.all(container, !container.?securityContext.?privileged.orValue(false) &&
          !container.?securityContext.?capabilities.?add.hasValue())
      reason: Forbidden
      message: the pods of Trellis get no access to their machine, and no other kinds of volumes
    - expression: >-
        object == null || variables.kind != 'rolebindings' ||
        dyn(object).subjects.all(subject, subject.kind == 'ServiceAccount' && string(subject.name).matches(variables.runnerAccount))
      reason: Forbidden
      message: the operator gives roles only to runners
---
# Source: trellis/templates/without-agents.yaml
# Refuses a client that needs UDP when its Testnet is created, so that a dry run shows it. The operator has the complete rule
# (operator/build/connections.ts), and reports the other cases in the status.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: trellis-without-agents
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - apiGroups: [trellis.dev]
        apiVersions: ['*']
        operations: [CREATE]
        resources: [testnets]
  variables:
    - name: spec
      expression: dyn(object.spec)
    - name: overUdp
      expression: >-
        variables.spec.groups.filter(group,
          (group.role == 'bootstrap' && variables.spec.?chain.?execution.orValue('') == 'geth') ||
          group.?client.?exec.?ports.orValue({}).exists(port, string(group.client.exec.ports[port]).endsWith('/udp')) ||
          (variables.spec.?chain.?protocol.orValue('') in ['cometbft', 'cosmos'] &&
            group.?client.?files.orValue({}).exists(path, path == 'config/config.toml' && type(group.client.files[path]) == map &&
              group.client.files[path].?p2p.?libp2p.?enabled.orValue(false) == true)))
  validations:
    - expression: size(variables.overUdp) == 0
      messageExpression: >-
        'the client of group ' + string(variables.overUdp[0].name) + ' needs UDP, but pods connect through relays, which carry only TCP, because the
        cluster has no net agents: have an administrator install them with `trellis install --agents`, or with `agent.enabled` of the chart'
---
# Source: trellis/templates/commands.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: trellis-commands
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
spec:
  policyName: trellis-commands
  validationActions: [Deny]
---
# Source: trellis/templates/confinement.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: trellis-confinement
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
spec:
  policyName: trellis-confinement
  validationActions: [Deny]
---
# Source: trellis/templates/without-agents.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: trellis-without-agents
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
spec:
  policyName: trellis-without-agents
  validationActions: [Deny]
---
# Source: trellis/templates/tests/testnet.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: trellis-test
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-test
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '-1'
automountServiceAccountToken: false
---
# Source: trellis/templates/tests/testnet.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: trellis-test
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-test
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '-1'
data:
  test.mjs: |
    // `helm test`: checks that a testnet of two nodes becomes Ready. Prints its conditions; the exit code is 1 when it does not.
    // Runs in a pod with a service account. NODE_EXTRA_CA_CERTS has the cluster's certificate.
    import { readFileSync } from 'node:fs'
    import { setTimeout as delay } from 'node:timers/promises'
    
    const {
      NAMESPACE: namespace,
      TESTNET: name,
      TIMEOUT_SECONDS,
      KUBERNETES_SERVICE_HOST,
      KUBERNETES_SERVICE_PORT,
    } = process.env
    const host = KUBERNETES_SERVICE_HOST.includes(':') ? `[${KUBERNETES_SERVICE_HOST}]` : KUBERNETES_SERVICE_HOST
    const collection = `https://${host}:${KUBERNETES_SERVICE_PORT}/apis/trellis.dev/v1alpha1/namespaces/${namespace}/testnets`
    const token = readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/token', 'utf8')
    const deadline = Date.now() + Number(TIMEOUT_SECONDS) * 1_000
    const testnet = JSON.parse(readFileSync(`${import.meta.dirname}/testnet.json`, 'utf8'))
    
    /** Sends a request to the API server. Resolves with the object, or with undefined if it does not exist. */
    async function request(method, path = '', body = undefined) {
      const answer = await fetch(collection + path, {
        method,
        headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
        body: body && JSON.stringify(body),
        signal: AbortSignal.timeout(10_000),
      })
      const object = await answer.json()
      if (answer.status === 404 && path) return undefined
      if (!answer.ok) throw new Error(`${method} ${collection}${path}: ${answer.status} ${object.message}`)
      return object
    }
    
    async function removed() {
      await request('DELETE', `/${name}`)
      while (await request('GET', `/${name}`)) {
        if (Date.now() > deadline) throw new Error(`${namespace}/${name} of an earlier run is still being deleted`)
        await delay(500)
      }
    }
    
    const conditionLines = ({ status }) =>
      (status?.conditions ?? []).map(({ type, status, reason, message }) => `${type}=${status} ${reason}: ${message}`)
    
    async function ready() {
      await removed()
      await request('POST', '', { ...testnet, metadata: { name } })
      const seen = new Set()
      for (;;) {
        const stored = await request('GET', `/${name}`)
        if (!stored) throw new Error(`${namespace}/${name} was deleted during the test`)
        for (const line of conditionLines(stored))
          if (!seen.has(line)) {
            seen.add(line)
            console.log(line)
          }
        const condition = stored.status?.conditions?.find(({ type }) => type === 'Ready')
        if (condition?.status === 'True') return
        if (Date.now() > deadline)
          throw new Error(
            stored.status
              ? `${namespace}/${name} is not Ready after ${TIMEOUT_SECONDS} s`
              : `no operator serves Testnets in namespace ${namespace}`,
          )
        await delay(500)
      }
    }
    
    try {
      await ready()
      console.log(`${namespace}/${name} is Ready`)
    } catch (error) {
      console.error(error.message)
      process.exitCode = 1
    } finally {
      await request('DELETE', `/${name}`).catch(error => console.error(error.message))
    }
    
  testnet.json: "{\"apiVersion\":\"trellis.dev/v1alpha1\",\"kind\":\"Testnet\",\"metadata\":{\"name\":\"trellis-test\"},\"spec\":{\"chain\":{\"blockInterval\":\"500ms\"},\"groups\":[{\"count\":2,\"name\":\"miner\",\"role\":\"miner\"}],\"network\":{\"topology\":{\"shape\":\"full\"}}}}"
---
# Source: trellis/templates/tests/testnet.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: trellis-test
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-test
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '-1'
rules:
  - apiGroups: [trellis.dev]
    resources: [testnets]
    verbs: [create]
  - apiGroups: [trellis.dev]
    resources: [testnets]
    resourceNames: [trellis-test]
    verbs: [get, delete]
---
# Source: trellis/templates/tests/testnet.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: trellis-test
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-test
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '-1'
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: trellis-test
subjects:
  - kind: ServiceAccount
    name: trellis-test
    namespace: trellis-system
---
# Source: trellis/templates/tests/testnet.yaml
apiVersion: v1
kind: Pod
metadata:
  name: trellis-test
  namespace: trellis-system
  labels:
    app.kubernetes.io/name: trellis-test
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
    team: protocol
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  serviceAccountName: trellis-test
  automountServiceAccountToken: true
  imagePullSecrets:
    - name: registry
  nodeSelector:
    kubernetes.io/os: linux
  tolerations:
    - effect: NoSchedule
      key: tools
      operator: Exists
  securityContext:
    runAsNonRoot: true
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: test
      image: registry.example:5000/trellis/operator@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
      imagePullPolicy: Always
      command: [/usr/local/bin/node, /test/test.mjs]
      env:
        - name: NODE_EXTRA_CA_CERTS
          value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
        - name: NAMESPACE
          value: trellis-system
        - name: TESTNET
          value: trellis-test
        - name: TIMEOUT_SECONDS
          value: "110"
      resources:
        requests:
          cpu: 10m
          memory: 64Mi
        limits:
          memory: 128Mi
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      volumeMounts:
        - name: script
          mountPath: /test
          readOnly: true
  volumes:
    - name: script
      configMap:
        name: trellis-test
