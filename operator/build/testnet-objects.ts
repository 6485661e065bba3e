// All objects of a testnet, in the order in which they are applied: first what pods need, then the pods. Pure.
import { required } from '../../foundation/required.ts'
import { podSelectionOf } from '../attach/members.ts'
import { marked } from '../runtime/drift.ts'
import { type ApiResource, type KubeObject, resources, type StatefulSet } from '../runtime/resource.ts'
import { adminSecret, configuration } from './configuration.ts'
import { exposeIngress, exposePolicy, exposeRoutes, exposeService } from './expose.ts'
import { type BuildInput, type Group, groupsOf } from './input.ts'
import { bootstrapEntry, disruptionBudget, networkPolicy, nodesService } from './network.ts'
import { otherTestnetsPolicies } from './other-testnets.ts'
import { egressPolicies } from './pod-contents.ts'
import { statefulSet } from './stateful-set.ts'

export interface WantedObject {
  readonly resource: ApiResource
  /** `want` annotates the object with its own digest, so that an unchanged object is not applied again. */
  readonly object: KubeObject & { apiVersion: string; kind: string }
}

/** Returns the objects that a Testnet should have, in the order in which they are applied. @throws TooLargeError */
export function testnetObjects(input: BuildInput): WantedObject[] {
  const { testnet, groups } = configuration(input)
  const bootstrap = bootstrapEntry(input)
  return [
    want(resources.networkPolicies, networkPolicy(input)),
    ...toOtherTestnets(input),
    want(resources.services, nodesService(input)),
    ...(bootstrap ? [want(resources.services, bootstrap)] : []),
    want(resources.podDisruptionBudgets, disruptionBudget(input)),
    want(resources.configMaps, testnet.config),
    want(resources.secrets, testnet.admin),
    ...groupsOf(input).flatMap(group => {
      const { config, keys } = required(groups.get(group.name), 'the configuration of group', group.name)
      return [
        ...egressPolicies(input, group).map(policy => want(resources.networkPolicies, policy)),
        want(resources.configMaps, config),
        want(resources.secrets, keys),
        want(resources.statefulSets, statefulSet(input, group)),
        ...exposing(input, group),
      ]
    }),
  ]
}

/**
 * Returns the objects of a Testnet that selects pods, or none while a group has no member. Observers get their
 * configuration by a call, so the ConfigMap is empty.
 */
export function observerObjects(input: BuildInput): WantedObject[] {
  if (!input.spec.groups.every(({ nodes }) => nodes)) return []
  const { metadata, spec } = networkPolicy({ ...input, direct: false })
  const egress = input.spec.groups.map(podSelectionOf).map(({ labels, port }) => ({
    to: [{ podSelector: { matchLabels: labels } }],
    ports: [{ protocol: 'TCP', port }],
  }))
  return [
    want(resources.networkPolicies, { metadata, spec: { ...required(spec, 'the spec of the policy'), egress } }),
    ...toOtherTestnets(input),
    want(resources.services, nodesService(input)),
    // The operator finds its Secrets by the ConfigMaps of the same names.
    want(resources.configMaps, { metadata }),
    want(resources.secrets, adminSecret(metadata, input.adminToken)),
    ...groupsOf(input).map(group => want(resources.statefulSets, statefulSet(input, group))),
  ]
}

const toOtherTestnets = (input: BuildInput): WantedObject[] =>
  otherTestnetsPolicies(input).map(policy => want(resources.networkPolicies, policy))

/**
 * Returns the objects for a group's `expose`. They come after its StatefulSet, so that a refused route does not hold
 * back the pods. The Secret is made in testnet/planning/exposure.ts, because it needs a running node.
 */
function exposing(input: BuildInput, group: Group): WantedObject[] {
  const { expose } = group.spec
  if (!expose) return []
  const { ingress, httpRoute } = expose
  return [
    want(resources.networkPolicies, exposePolicy(input, group, expose)),
    want(resources.services, exposeService(input, group, expose)),
    ...(ingress ? [want(resources.ingresses, exposeIngress(input, group, ingress))] : []),
    ...(httpRoute ? exposeRoutes(input, group, httpRoute) : []).map(route => want(resources.httpRoutes, route)),
  ]
}

/** Returns the StatefulSet with a rolling update that leaves the pods below the index `partition` at their revision. */
export function withPartition(wanted: WantedObject, partition: number): WantedObject {
  if (partition === 0) return wanted
  const { spec, ...set } = wanted.object as StatefulSet
  const updateStrategy = { type: 'RollingUpdate', rollingUpdate: { partition } }
  return want<StatefulSet>(resources.statefulSets, {
    ...set,
    spec: { ...required(spec, 'the spec of StatefulSet', set.metadata.name), updateStrategy },
  })
}

/** Returns the object with the `apiVersion` and `kind` of its resource. */
export function typed<T extends KubeObject>({ type: _, ...resource }: ApiResource<T>, object: T): WantedObject {
  const { apiVersion, kind } = resource
  return { resource, object: { apiVersion, kind, ...object } }
}

/** Returns the object ready to be applied: with its `apiVersion` and `kind`, and its digest as an annotation. */
export function want<T extends KubeObject>(resource: ApiResource<T>, object: T): WantedObject {
  const wanted = typed(resource, object)
  return { ...wanted, object: marked(wanted.object) }
}
