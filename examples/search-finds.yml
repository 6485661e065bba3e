# Mounts the volume of search-job.yml for an hour, because `kubectl cp` cannot copy from a pod that has ended.
apiVersion: v1
kind: Pod
metadata: { name: search-finds }
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 1
  securityContext: { runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532, seccompProfile: { type: RuntimeDefault } }
  containers:
    - name: finds
      image: REGISTRY/trellis-cli:0.1.0
      command: [sleep, 1h]
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      volumeMounts: [{ name: data, mountPath: /data, readOnly: true }]
  volumes: [{ name: data, persistentVolumeClaim: { claimName: search } }]
