apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: halves--runner
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-runner
    app.kubernetes.io/instance: experiment_halves
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/experiment: halves
    trellis.dev/target: net
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: ChaosExperiment
      name: halves
      uid: u-halves
      controller: true
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: trellis-runner
      app.kubernetes.io/instance: experiment_halves
      app.kubernetes.io/managed-by: trellis-operator
      app.kubernetes.io/part-of: trellis
      trellis.dev/experiment: halves
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - ports:
        - protocol: TCP
          port: 8081
  egress:
    - {}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: halves--runner
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-runner
    app.kubernetes.io/instance: experiment_halves
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/experiment: halves
    trellis.dev/target: net
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: ChaosExperiment
      name: halves
      uid: u-halves
      controller: true
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: halves--runner
  namespace: lab
  labels:
    app.kubernetes.io/name: trellis-runner
    app.kubernetes.io/instance: experiment_halves
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/experiment: halves
    trellis.dev/target: net
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: ChaosExperiment
      name: halves
      uid: u-halves
      controller: true
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: trellis-runner
subjects:
  - kind: ServiceAccount
    name: halves--runner
    namespace: lab
---
apiVersion: batch/v1
kind: Job
metadata:
  name: halves--runner
  namespace: lab
  ownerReferences:
    - apiVersion: trellis.dev/v1alpha1
      kind: ChaosExperiment
      name: halves
      uid: u-halves
      controller: true
  labels:
    app.kubernetes.io/name: trellis-runner
    app.kubernetes.io/instance: experiment_halves
    app.kubernetes.io/managed-by: trellis-operator
    app.kubernetes.io/part-of: trellis
    trellis.dev/experiment: halves
    trellis.dev/target: net
spec:
  backoffLimit: 3
  activeDeadlineSeconds: 300
  completions: 1
  parallelism: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: trellis-runner
        app.kubernetes.io/instance: experiment_halves
        app.kubernetes.io/managed-by: trellis-operator
        app.kubernetes.io/part-of: trellis
        trellis.dev/experiment: halves
        trellis.dev/target: net
    spec:
      restartPolicy: Never
      serviceAccountName: halves--runner
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      tolerations:
        - key: node.kubernetes.io/unreachable
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 10
        - key: node.kubernetes.io/not-ready
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 10
      containers:
        - name: runner
          image: trellis/operator:1
          imagePullPolicy: IfNotPresent
          command:
            - /usr/local/bin/node
            - /app/runner.js
          args:
            - --namespace
            - lab
            - --experiment
            - halves
            - --metrics-port
            - "8081"
            - --results
            - http://trellis-results.trellis-system.svc:8083
            - --result-id
            - 20260501-120000-halves-u-halv
          ports:
            - name: metrics
              containerPort: 8081
              protocol: TCP
          env:
            - name: EXPERIMENT_UID
              value: u-halves
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.name
          volumeMounts:
            - name: testnet
              mountPath: /etc/trellis-runner/testnet
              readOnly: true
            - name: results-token
              mountPath: /var/run/trellis-results
              readOnly: true
            - name: scratch
              mountPath: /tmp
          resources:
            requests:
              cpu: 100m
              memory: 192Mi
            limits:
              memory: 2Gi
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
      volumes:
        - name: testnet
          secret:
            secretName: net--testnet
            defaultMode: 292
        - name: results-token
          projected:
            sources:
              - serviceAccountToken:
                  path: token
                  audience: results.trellis.dev/20260501-120000-halves-u-halv
                  expirationSeconds: 3600
        - name: scratch
          emptyDir: {}
