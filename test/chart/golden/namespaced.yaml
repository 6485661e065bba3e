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
      "namespaces": [
        "team-a",
        "team-b"
      ],
      "nodes": {
        "image": "trellis-node:0.1.0",
        "imagePullPolicy": "IfNotPresent",
        "imagePullSecrets": [],
        "resources": {
          "limits": {
            "memory": "512Mi"
          },
          "requests": {
            "cpu": "50m",
            "memory": "192Mi"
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
        "image": "trellis-operator:0.1.0",
        "imagePullPolicy": "IfNotPresent",
        "imagePullSecrets": [],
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
          "kind": "Role",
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
rules:
  # The store checks the tokens of runners.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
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
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: trellis-results
subjects:
  - kind: ServiceAccount
    name: trellis-results
    namespace: trellis-system
---
# Source: trellis/templates/results-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: trellis-results
  namespace: team-a
  labels:
    app.kubernetes.io/name: trellis-results
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
rules:
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [trellis--results]
    verbs: [create, patch]
---
# Source: trellis/templates/results-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: trellis-results
  namespace: team-b
  labels:
    app.kubernetes.io/name: trellis-results
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
rules:
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [trellis--results]
    verbs: [create, patch]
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
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: trellis-operator
  namespace: team-a
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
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
    resources: [roles]
    resourceNames: [trellis-runner]
    verbs: [bind]
---
# Source: trellis/templates/roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: trellis-runner
  namespace: team-a
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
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
# Source: trellis/templates/roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: trellis-operator
  namespace: team-b
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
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
    resources: [roles]
    resourceNames: [trellis-runner]
    verbs: [bind]
---
# Source: trellis/templates/roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: trellis-runner
  namespace: team-b
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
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
  name: trellis-results
  namespace: team-a
  labels:
    app.kubernetes.io/name: trellis-results
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: trellis-results
subjects:
  - kind: ServiceAccount
    name: trellis-results
    namespace: trellis-system
---
# Source: trellis/templates/results-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: trellis-results
  namespace: team-b
  labels:
    app.kubernetes.io/name: trellis-results
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: trellis-results
subjects:
  - kind: ServiceAccount
    name: trellis-results
    namespace: trellis-system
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
  namespace: team-a
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: trellis-operator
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
  namespace: team-b
  labels:
    app.kubernetes.io/name: trellis-operator
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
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
spec:
  replicas: 1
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
      annotations:
        kubectl.kubernetes.io/default-container: operator
        # The operator reads its configuration only at start: a change must replace the pod.
        checksum/configuration: 0113814173c2fbc82c3d54b2cc7589a554c65aeaab787e008be7ffb7e45f4d90
    spec:
      serviceAccountName: trellis-operator
      automountServiceAccountToken: true
      enableServiceLinks: false
      # The operator finishes its work and releases the lease within 28 s.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: trellis-operator:0.1.0
          imagePullPolicy: IfNotPresent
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
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 128Mi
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
    spec:
      serviceAccountName: trellis-results
      automountServiceAccountToken: true
      enableServiceLinks: false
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
          image: trellis-operator:0.1.0
          imagePullPolicy: IfNotPresent
          command: [/usr/local/bin/node, /app/results.js]
          args:
            - "{\"folder\":\"/var/lib/trellis-results\",\"keptIn\":\"volume\",\"namespaces\":[\"team-a\",\"team-b\"],\"port\":8083,\"retentionDays\":30,\"service\":\"trellis-system/trellis-results\",\"size\":\"10Gi\"}"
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
  namespace: team-a
  labels:
    app.kubernetes.io/name: trellis-test
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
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
  namespace: team-a
  labels:
    app.kubernetes.io/name: trellis-test
    app.kubernetes.io/instance: trellis
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: trellis
    helm.sh/chart: trellis-0.1.0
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
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  serviceAccountName: trellis-test
  automountServiceAccountToken: true
  securityContext:
    runAsNonRoot: true
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: test
      image: trellis-operator:0.1.0
      imagePullPolicy: IfNotPresent
      command: [/usr/local/bin/node, /test/test.mjs]
      env:
        - name: NODE_EXTRA_CA_CERTS
          value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
        - name: NAMESPACE
          value: team-a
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
