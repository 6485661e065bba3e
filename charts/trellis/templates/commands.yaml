{{- if and .Values.rbac.create .Values.rbac.commands }}
{{- $name := include "trellis.commands" . }}
# Only those who may run pods themselves may write the fields by which an experiment runs a program (SECURITY.md).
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
        resources: [chaosexperiments, chaosexperiments/status]
  variables:
    - name: spec
      expression: dyn(object.spec)
    - name: varied
      expression: 'has(variables.spec.variations) ? variables.spec.variations : dyn({})'
    - name: images
      expression: {{ include "trellis.wildcards" .Values.limits.experimentImages | toJson | toJson }}
    # A script is JSON in an annotation, which a CEL expression cannot parse. So a script may use privileged fields only
    # if the experiment also has this annotation.
    - name: isScriptPrivileged
      expression: dyn(object).metadata.?annotations[?'trellis.dev/privileged-script'].hasValue()
    - name: privileged
      expression: |-
        {{- .Files.Get "files/privileged-fields.cel" | trim | nindent 8 }} +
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
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
---
# The operator binds this role only to the runners of experiments that have passed the policy.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
rules:
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, create]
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
