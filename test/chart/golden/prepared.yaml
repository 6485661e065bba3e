---
# Source: trellis/templates/configuration.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: testnets-operator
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
      "concurrency": 16,
      "lease": "testnets-operator",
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
      "logLevel": "debug",
      "namespace": "trellis-system",
      "namespaces": [],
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
        "results": "http://testnets-results.trellis-system.svc:8083",
        "role": {
          "kind": "ClusterRole",
          "name": "testnets-runner"
        }
      }
    }
---
# Source: trellis/templates/results.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: testnets-results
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
# Source: trellis/templates/user-roles.yaml
# Allows reading the operator's read API, which has no secrets and accepts no writes.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: testnets-read-api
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
    resourceNames: ['testnets-operator:api']
    verbs: [get]
---
# Source: trellis/templates/results.yaml
apiVersion: v1
kind: Service
metadata:
  name: testnets-results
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
  name: testnets-operator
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
  name: testnets-operator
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
        checksum/configuration: 43d225fb202fe798daaf6bb24cb4d75a74786f9723d29ca393f127c672b18980
    spec:
      serviceAccountName: prepared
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
            name: testnets-operator
---
# Source: trellis/templates/results.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: testnets-results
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
      serviceAccountName: prepared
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
            - "{\"folder\":\"/var/lib/trellis-results\",\"keptIn\":\"volume\",\"namespaces\":[],\"port\":8083,\"retentionDays\":30,\"service\":\"trellis-system/testnets-results\",\"size\":\"10Gi\"}"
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
            claimName: testnets-results
---
# Source: trellis/templates/tests/testnet.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: testnets-test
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
  name: testnets-test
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
  name: testnets-test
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
rules:
  - apiGroups: [trellis.dev]
    resources: [testnets]
    verbs: [create]
  - apiGroups: [trellis.dev]
    resources: [testnets]
    resourceNames: [testnets-test]
    verbs: [get, delete]
---
# Source: trellis/templates/tests/testnet.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: testnets-test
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
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: testnets-test
subjects:
  - kind: ServiceAccount
    name: testnets-test
    namespace: trellis-system
---
# Source: trellis/templates/tests/testnet.yaml
apiVersion: v1
kind: Pod
metadata:
  name: testnets-test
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
  serviceAccountName: testnets-test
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
          value: trellis-system
        - name: TESTNET
          value: testnets-test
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
        name: testnets-test
