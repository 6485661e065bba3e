{{- if and .Values.crds.enabled (not .Values.agent.enabled) }}
{{- $name := printf "%s-without-agents" (include "trellis.fullname" .) }}
# Refuses a client that needs UDP when its Testnet is created, so that a dry run shows it. The operator has the complete rule
# (operator/build/connections.ts), and reports the other cases in the status.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
spec:
  failurePolicy: Ignore
  matchConstraints:
    {{- with .Values.watch.namespaces }}
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: In
          values: {{- toYaml . | nindent 12 }}
    {{- end }}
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
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
