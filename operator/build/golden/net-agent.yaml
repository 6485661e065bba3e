shareProcessNamespace: true
automountServiceAccountToken: false
enableServiceLinks: false
terminationGracePeriodSeconds: 15
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        trellis.dev/testnet: small
initContainers:
  - name: net-agent
    image: trellis/agent:0.1.0
    imagePullPolicy: IfNotPresent
    restartPolicy: Always
    args:
      - --key-file
      - /etc/trellis-agent/key
      - --state-file
      - /var/lib/trellis-agent/state.json
      - --port
      - "7075"
    ports:
      - name: net-agent
        containerPort: 7075
        protocol: TCP
    volumeMounts:
      - name: admin
        mountPath: /etc/trellis-agent/key
        subPath: agentKey
        readOnly: true
      - name: net-agent
        mountPath: /var/lib/trellis-agent
    resources:
      requests:
        cpu: 10m
        memory: 64Mi
      limits:
        memory: 256Mi
    terminationMessagePolicy: FallbackToLogsOnError
    securityContext:
      runAsNonRoot: false
      runAsUser: 0
      runAsGroup: 0
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop:
          - ALL
        add:
          - NET_ADMIN
    startupProbe:
      httpGet:
        path: /healthz
        port: 7075
      periodSeconds: 1
      failureThreshold: 60
    livenessProbe:
      httpGet:
        path: /healthz
        port: 7075
      periodSeconds: 10
      timeoutSeconds: 5
      failureThreshold: 3
volumes:
  - name: testnet
    configMap:
      name: small--testnet
  - name: group
    configMap:
      name: small-b
  - name: keys
    secret:
      secretName: small-b
  - name: admin
    secret:
      secretName: small--testnet
  - name: data
    emptyDir: {}
  - name: net-agent
    emptyDir: {}
