// What the objects of a testnet are built from.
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
  /** The expanded spec, with the genesis that the testnet began with. */
  readonly expanded: ExpandedTestnet
  readonly namespace: string
  /** Owner of every object, so that Kubernetes deletes them with the Testnet. */
  readonly owner: NonNullable<ObjectMeta['ownerReferences']>[number]
  readonly settings: OperatorConfig
  /** Bearer token of the nodes' administration ports. */
  readonly adminToken: string
  /** Whether its clients connect without relays (connections.ts). That never changes in the life of a testnet. */
  readonly direct?: boolean
  /** Absent unless the spec names other testnets. */
  readonly others?: OtherTestnets | undefined
}

export interface OtherTestnets {
  readonly named: readonly Testnet[]
  /** The linked ones that were created before it. A later one must not change a testnet that runs. */
  readonly earlier: readonly Testnet[]
  /** The `version` changes with their Testnet, and with the pods of its services. */
  readonly used: readonly (UsedProcess & { readonly version: string })[]
}

/** What one StatefulSet runs: the nodes of a group, or a service. */
export interface Group {
  readonly name: string
  readonly role: ProcessSpec['role']
  readonly spec: ProcessGroup
  readonly nodes: readonly ProcessSpec[]
}

export function groupsOf({ spec, expanded }: Pick<BuildInput, 'spec' | 'expanded'>): Group[] {
  const members = Map.groupBy(processesIn(expanded), ({ group }) => group)
  return processGroupsOf(spec).map(group => ({
    name: group.name,
    role: group.service ? SERVICE_ROLE : group.role,
    spec: group,
    nodes: members.get(group.name) ?? [],
  }))
}
