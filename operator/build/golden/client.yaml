initContainers:
  - name: install-sidecar
    image: trellis/node:0.1.0
    imagePullPolicy: IfNotPresent
    command:
      - /usr/local/bin/node
      - /app/sidecar.js
      - --install
      - /opt/trellis
    volumeMounts:
      - name: sidecar
        mountPath: /opt/trellis
    resources:
      requests:
        cpu: 50m
        memory: 192Mi
      limits:
        memory: 512Mi
    terminationMessagePolicy: FallbackToLogsOnError
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop:
          - ALL
containers:
  - name: node
    image: cometbft/cometbft:v0.38.26
    imagePullPolicy: Always
    command:
      - /opt/trellis/loader
      - --library-path
      - /opt/trellis/lib
      - /opt/trellis/node
      - --max-semi-space-size=1
      - /opt/trellis/sidecar.js
    args:
      - --config
      - /etc/trellis/testnet/testnet.json
      - --config
      - /etc/trellis/group.json
      - --config
      - /etc/trellis/node.json
      - --config
      - /etc/trellis/keys.json
      - --config
      - /etc/trellis/admin.json
    env:
      - name: POD_NAME
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.name
      - name: MALLOC_ARENA_MAX
        value: "2"
      - name: HOME
        value: /tmp
      - name: TRELLIS_SUPERVISOR
        value: '{"port":17409,"stopTimeoutMs":30000}'
    ports:
      - name: p2p
        containerPort: 17400
        protocol: TCP
      - name: websocket
        containerPort: 17401
        protocol: TCP
      - name: http
        containerPort: 17402
        protocol: TCP
      - name: admin
        containerPort: 17403
        protocol: TCP
      - name: api
        containerPort: 26657
        protocol: TCP
      - name: metrics
        containerPort: 26660
        protocol: TCP
    volumeMounts:
      - name: testnet
        mountPath: /etc/trellis/testnet
        readOnly: true
      - name: group
        mountPath: /etc/trellis/group.json
        readOnly: true
        subPathExpr: group.json
      - name: group
        mountPath: /etc/trellis/node.json
        readOnly: true
        subPathExpr: $(POD_NAME).json
      - name: keys
        mountPath: /etc/trellis/keys.json
        readOnly: true
        subPathExpr: $(POD_NAME).json
      - name: admin
        mountPath: /etc/trellis/admin.json
        readOnly: true
        subPathExpr: admin.json
      - name: data
        mountPath: /var/lib/trellis
      - name: sidecar
        mountPath: /opt/trellis
        readOnly: true
      - name: tmp
        mountPath: /tmp
    resources:
      requests:
        cpu: 50m
        memory: 192Mi
      limits:
        memory: 512Mi
    terminationMessagePolicy: FallbackToLogsOnError
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop:
          - ALL
    startupProbe:
      httpGet:
        path: /healthz
        port: http
      periodSeconds: 1
      failureThreshold: 1000000
    livenessProbe:
      httpGet:
        path: /healthz
        port: 17409
      periodSeconds: 10
      timeoutSeconds: 5
      failureThreshold: 6
    readinessProbe:
      httpGet:
        path: /readyz
        port: http
      periodSeconds: 2
      timeoutSeconds: 2
      failureThreshold: 3
volumes:
  - name: testnet
    configMap:
      name: cometbft--testnet
  - name: group
    configMap:
      name: cometbft-validator.eed2100ef5
  - name: keys
    secret:
      secretName: cometbft-validator.eed2100ef5
  - name: admin
    secret:
      secretName: cometbft--testnet
  - name: data
    emptyDir: {}
  - name: sidecar
    emptyDir: {}
  - name: tmp
    emptyDir: {}
