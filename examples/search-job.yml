# Runs a search in a cluster without your terminal (docs/guides/kubernetes/README.md#run-a-search-in-a-cluster).
# It reads its Testnet from the ConfigMap `search`. Replace REGISTRY with the registry of your release.
apiVersion: v1
kind: ServiceAccount
metadata: { name: search }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: search }
rules:
  - apiGroups: [trellis.dev]
    resources: [testnets, chaosexperiments]
    verbs: [get, list, create, patch, delete]
  # The search waits for the nodes, and quotes the log of one that does not start.
  - { apiGroups: [''], resources: [pods], verbs: [list] }
  - { apiGroups: [''], resources: [pods/log], verbs: [get] }
  # The quota of the namespace decides how many runs go on at a time.
  - { apiGroups: [''], resources: [resourcequotas], verbs: [list] }
  # This ConfigMap has the key for the store of results.
  - { apiGroups: [''], resources: [configmaps], resourceNames: [trellis--results], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: search }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: search }
subjects: [{ kind: ServiceAccount, name: search }]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: search }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 5Gi } }
---
apiVersion: batch/v1
kind: Job
metadata: { name: search }
spec:
  # A search that has found a failure ends with code 1, and must not be repeated.
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: search
      # The search needs this time to take its testnets down.
      terminationGracePeriodSeconds: 60
      securityContext: { runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: search
          image: REGISTRY/trellis-cli:0.1.0
          args: [explore, /input/testnet.yaml, --context, --for=8h, --resume, --report-json=report.json]
          workingDir: /data
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            # Each run has a process here. Raise this, or set --jobs, if the quota has room for many.
            limits: { memory: 4Gi }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: input, mountPath: /input }
            - { name: data, mountPath: /data }
      volumes:
        - { name: input, configMap: { name: search } }
        - { name: data, persistentVolumeClaim: { claimName: search } }
