// The input from which the other files of this folder build the Kubernetes objects of a testnet.
import { SERVICE_ROLE } from '../../api/testnet/roles.ts'
import type { UsedProcess } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { type ProcessGroup, processesIn, processGroupsOf } from '../../testnet/services.ts'
import type { ExpandedTestnet, ProcessSpec } from '../../testnet/spec.ts'
import type { OperatorConfig } from '../config.ts'
import type { ObjectMeta } from '../runtime/resource.ts'

/** Selects pods by their labels and by those of their namespace. */
export type PodChoice = OperatorConfig['operator']

export interface BuildInput {
  readonly spec: Testnet['spec']
  /** The expanded spec, with the genesis with which the testnet began. */
  readonly expanded: ExpandedTestnet
  readonly namespace: string
  /** The Testnet owns every object, so that Kubernetes deletes them together with it. */
  readonly owner: NonNullable<ObjectMeta['ownerReferences']>[number]
  readonly settings: OperatorConfig
  /** The bearer token of the nodes' administration ports. */
  readonly adminToken: string
  /** Whether its clients connect without relays (connections.ts). That never changes in the life of a testnet. */
  readonly direct?: boolean
  /** The Testnets that the spec names. It is absent if the spec names none. */
  readonly others?: OtherTestnets | undefined
}

export interface OtherTestnets {
  readonly named: readonly Testnet[]
  /** The linked Testnets that were created before this one. A later Testnet must not change one that already runs. */
  readonly earlier: readonly Testnet[]
  /** The nodes and services that it uses. Their `version` changes with their Testnet and with its service pods. */
  readonly used: readonly (UsedProcess & { readonly version: string })[]
}

/** What one StatefulSet runs: the nodes of a group, or a service. */
export interface Group {
  readonly name: string
  readonly role: ProcessSpec['role']
  readonly spec: ProcessGroup
  readonly nodes: readonly ProcessSpec[]
}

/** Returns the groups and the services of the testnet, each with its nodes. */
export function groupsOf({ spec, expanded }: Pick<BuildInput, 'spec' | 'expanded'>): Group[] {
  const members = Map.groupBy(processesIn(expanded), ({ group }) => group)
  return processGroupsOf(spec).map(group => ({
    name: group.name,
    role: group.service ? SERVICE_ROLE : group.role,
    spec: group,
    nodes: members.get(group.name) ?? [],
  }))
}
