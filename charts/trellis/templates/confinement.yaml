{{- if and .Values.rbac.create .Values.rbac.confine }}
{{- $name := printf "%s-confinement" (include "trellis.fullname" .) }}
{{- $operator := printf "system:serviceaccount:%s:%s" .Release.Namespace (include "trellis.serviceAccount" .) }}
# Roles cannot select objects by label, so this policy keeps the operator and the runners away from the objects of other
# applications (SECURITY.md).
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    # Otherwise the operator's events would match as those of the core group, and it could not count their repeats.
    matchPolicy: Exact
    resourceRules:
      - apiGroups: ['', apps, batch, policy, networking.k8s.io, gateway.networking.k8s.io, rbac.authorization.k8s.io]
        apiVersions: ['*']
        operations: [CREATE, UPDATE, DELETE]
        resources: ['*']
        scope: Namespaced
      - apiGroups: [trellis.dev]
        apiVersions: ['*']
        operations: [UPDATE]
        resources: [chaosexperiments/status]
  matchConditions:
    - name: operator-or-runner
      expression: >-
        request.userInfo.username == {{ toJson $operator }} ||
        request.userInfo.username.matches('^system:serviceaccount:[^:]+:.+--runner$')
        {{- with .Values.runner.pod.serviceAccountName }} ||
        (request.userInfo.username.startsWith('system:serviceaccount:') && request.userInfo.username.endsWith(':{{ . }}') &&
          authorizer.group('trellis.dev').resource('chaosexperiments').subresource('status').namespace(request.namespace).check('patch').allowed())
        {{- end }}
  variables:
    - name: isOperator
      expression: request.userInfo.username == {{ toJson $operator }}
    - name: kind
      expression: request.resource.resource
    - name: old
      expression: dyn(oldObject).metadata
    - name: labels
      expression: variables.old.?labels.orValue({})
    - name: isOurs
      expression: >-
        variables.labels[?'app.kubernetes.io/managed-by'].orValue('') == 'trellis-operator' ||
        variables.old.?ownerReferences.orValue([]).exists(owner, owner.apiVersion.startsWith('trellis.dev/'))
    # This is true when a runner deletes a pod that a Testnet selects, for `kill: { how: pod }`. A policy cannot read
    # that Testnet, so the runner itself compares the labels.
    - name: killsSelected
      expression: >-
        !variables.isOperator && request.operation == 'DELETE' && variables.kind == 'pods' &&
        dyn(namespaceObject).metadata.?labels[?'trellis.dev/attach'].orValue('') == 'allowed' &&
        variables.labels[?'app.kubernetes.io/part-of'].orValue('') != 'trellis' &&
        variables.old.?ownerReferences.orValue([]).exists(owner, owner.?controller.orValue(false) && !(owner.kind in ['Job', 'Node'])) &&
        !dyn(oldObject).spec.?hostNetwork.orValue(false) && !dyn(oldObject).spec.?hostPID.orValue(false)
    # This is the name of the experiment if the caller is a runner with an account of its own, and otherwise empty.
    - name: experiment
      expression: >-
        request.userInfo.username.endsWith('--runner') ?
        request.userInfo.username.substring(request.userInfo.username.lastIndexOf(':') + 1, size(request.userInfo.username) - 8) : ''
    # This is the spec of the new pod, or the pod template of a Job or StatefulSet. An update of an existing pod cannot
    # add anything that the rules below forbid.
    - name: pods
      expression: >-
        object == null ? dyn([]) : variables.kind in ['jobs', 'statefulsets'] ? dyn([dyn(object).spec.template.spec]) :
        variables.kind == 'pods' && oldObject == null ? dyn([dyn(object).spec]) : dyn([])
    # Anything that the chart's own values name, such as a pull secret, is allowed.
    - name: ofChart
      expression: {{ list .Values.nodes.pod .Values.nodes.imagePullSecrets .Values.runner.pod | toJson | toJson | toJson }}
    # This pattern matches the Secrets that the operator creates for testnets, and those that `limits.secrets` allows.
    - name: secrets
      expression: {{ printf "(--testnet|--setup[.]\\w+|-[^.]+[.]([0-9a-f]{10}|env))$|%s" (include "trellis.wildcards" .Values.limits.secrets) | toJson | toJson }}
    - name: accounts
      expression: {{ printf "^default$|%s" (include "trellis.wildcards" .Values.limits.serviceAccounts) | toJson | toJson }}
    - name: runnerAccount
      expression: {{ printf "--runner$|%s" (include "trellis.wildcards" (compact (list .Values.runner.pod.serviceAccountName))) | toJson | toJson }}
    - name: containers
      expression: >-
        variables.pods.map(pod, pod.containers + pod.?initContainers.orValue([]))[?0].orValue([])
    - name: volumes
      expression: variables.pods[?0].?volumes.orValue([])
  validations:
    # This also protects Secrets from being read, because the answer to a patch or a deletion contains the object.
    - expression: oldObject == null || variables.kind == 'chaosexperiments' || variables.isOurs || variables.killsSelected
      reason: Forbidden
      message: this is not an object of Trellis
    # Kubernetes would fill a Secret of another type with the token of a service account.
    - expression: object == null || variables.kind != 'secrets' || dyn(object).type == 'Opaque'
      reason: Forbidden
      message: the Secrets of Trellis have the type Opaque
    - expression: >-
        variables.isOperator || oldObject == null || variables.killsSelected ||
        (variables.kind == 'pods' ?
          'trellis.dev/testnet' in variables.labels || variables.labels[?'app.kubernetes.io/name'].orValue('') == 'trellis-command' :
          variables.kind == 'chaosexperiments' ? variables.experiment in ['', string(variables.old.name)] :
          'trellis.dev/experiment' in variables.labels && variables.experiment in ['', string(variables.labels['trellis.dev/experiment'])])
      reason: Forbidden
      message: a runner may change only the pods of nodes and steps, and the objects of its own experiment
    # The remaining rules keep the operator and the runners from gaining permissions through the pods that they create.
    # Kubernetes gives a pod the pull secrets of its service account.
    - expression: >-
        (variables.volumes.filter(volume, has(volume.secret)).map(volume, [volume.secret.secretName]) +
          variables.pods.filter(pod, variables.kind != 'pods').map(pod, pod.?imagePullSecrets.orValue([]).map(secret, secret.name)) +
          variables.containers.map(container, container.?envFrom.orValue([]).filter(from, has(from.secretRef)).map(from, from.secretRef.name)) +
          variables.containers.map(container,
            container.?env.orValue([]).filter(env, env.?valueFrom.?secretKeyRef.hasValue()).map(env, env.valueFrom.secretKeyRef.name))
        ).all(names, names.all(name, string(name).matches(variables.secrets) || variables.ofChart.contains('ame":"' + string(name) + '"')))
      reason: Forbidden
      message: the pods of Trellis use only the Secrets of testnets, and those in limits.secrets of its chart
    - expression: >-
        variables.pods.all(pod, [string(pod.?serviceAccountName.orValue('default'))].all(name,
          name.matches(variables.runnerAccount) ||
          (!pod.?automountServiceAccountToken.orValue(true) && !variables.volumes.exists(volume, has(volume.projected)) &&
            (name.matches(variables.accounts) || variables.ofChart.contains('AccountName":"' + name + '"')))))
      reason: Forbidden
      message: only runners get a token, and other pods only the service accounts in limits.serviceAccounts of the chart
    - expression: >-
        variables.pods.all(pod, !pod.?hostNetwork.orValue(false) && !pod.?hostPID.orValue(false) && !pod.?hostIPC.orValue(false)) &&
        variables.volumes.all(volume,
          volume.all(field, field in ['name', 'configMap', 'secret', 'emptyDir', 'persistentVolumeClaim', 'ephemeral', 'projected']) &&
          !volume.?projected.?sources.orValue([]).exists(source, has(source.secret))) &&
        variables.containers.all(container, !container.?securityContext.?privileged.orValue(false) &&
          !container.?securityContext.?capabilities.?add.hasValue())
      reason: Forbidden
      message: the pods of Trellis get no access to their machine, and no other kinds of volumes
    - expression: >-
        object == null || variables.kind != 'rolebindings' ||
        dyn(object).subjects.all(subject, subject.kind == 'ServiceAccount' && string(subject.name).matches(variables.runnerAccount))
      reason: Forbidden
      message: the operator gives roles only to runners
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels: {{- include "trellis.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- else if and .Values.rbac.create (not .Values.watch.namespaces) }}
{{- fail "without rbac.confine the operator could read and change the Secrets of all namespaces: name its namespaces in watch.namespaces" }}
{{- end }}
