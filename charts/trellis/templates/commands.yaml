{{- if and .Values.rbac.create .Values.rbac.commands }}
{{- $name := include "trellis.commands" . }}
# Steps and checks of experiments run as pods, so only those who may run pods themselves may write them (docs/commands.md).
# It covers all namespaces, because the operator may serve more of them later.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [trellis.dev]
        apiVersions: ['*']
        operations: [CREATE, UPDATE]
        resources: [chaosexperiments]
  variables:
    - name: spec
      expression: dyn(object.spec)
    - name: hasCommands
      expression: >-
        variables.spec.faults.exists(fault, has(fault.run)) ||
        variables.spec.faults.exists(fault, has(fault.restart) && (has(fault.restart.run) || has(fault.restart.files))) ||
        (has(variables.spec.probes) && size(variables.spec.probes) > 0) ||
        (has(variables.spec.heal) && has(variables.spec.heal.checks) && size(variables.spec.heal.checks) > 0)
    - name: onlyStops
      expression: >-
        oldObject != null &&
        dyn(oldObject.spec).all(field, field in variables.spec) &&
        variables.spec.all(field, field == 'abort' || (field == 'suspend' && variables.spec.suspend) ||
          (field in dyn(oldObject.spec) && variables.spec[field] == dyn(oldObject.spec)[field]))
  # The operator has these permissions too, and needs them for the runs of a schedule. One expression may ask for only two.
  validations:
    - expression: >-
        !variables.hasCommands || variables.onlyStops ||
        authorizer.group('').resource('pods').namespace(request.namespace).check('create').allowed() ||
        authorizer.group('batch').resource('jobs').namespace(request.namespace).check('create').allowed()
      reason: Forbidden
      message: 'steps, checks and probes run as pods: remove them, or ask for the permission to create pods or jobs in this namespace'
    - expression: >-
        !variables.hasCommands || variables.onlyStops ||
        authorizer.group('').resource('secrets').namespace(request.namespace).check('get').allowed()
      reason: Forbidden
      message: 'steps, checks and probes run as pods with the keys of the testnet: remove them, or ask for the permission to get secrets in this namespace'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
---
# The operator binds it only to the runners of experiments that have passed the policy.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
rules:
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, create]
  - apiGroups: ['']
    resources: [pods/log]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-operator
  labels: {{- include "trellis.labels" . | nindent 4 }}
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    resourceNames: [{{ $name }}]
    verbs: [get]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [{{ $name }}]
    verbs: [bind]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}-operator
  labels: {{- include "trellis.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}-operator
subjects: {{- include "trellis.subject" . | nindent 2 }}
{{- end }}
