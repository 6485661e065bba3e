// Describes a testnet as `trellis status` shows it.

import type { Branch } from '../../api/observing/branch.ts'
import { followsChain, isService } from '../../api/testnet/roles.ts'
import { BranchNames, chainsOf } from '../../chaos/model/chain/branches.ts'
import { plural } from '../../foundation/text/format.ts'
import type { TestnetRecord } from '../../local/state/record.ts'
import type { LocalState } from '../../local/state/testnets.ts'
import type { Observation } from '../../testnet/state/convergence.ts'
import { followers, statusBranches } from '../../testnet/state/head-groups.ts'
import type { NodeRow } from './node-rows.ts'

/**
 * Describes one branch. Without the operator, a cluster gives only the number of its nodes, so `members` is empty and
 * the name is `?`.
 */
export interface HeadSummary extends Branch {
  /** This many nodes follow the branch. */
  readonly count: number
}

export interface TestnetSummary {
  readonly name: string
  /** This is empty on this machine. */
  readonly namespace: string
  /** This is the phase in the testnet's record, or `dead` if its supervisor is gone. */
  readonly state: TestnetRecord['phase'] | 'dead'
  /** This many nodes have joined, not counting twins and services. */
  readonly nodes: number
  readonly ready: number
  readonly heads: readonly HeadSummary[]
  /** This is the number of different chains. More than one means a split. */
  readonly headCount: number
  readonly height: { readonly min: number; readonly max: number } | null
  readonly finalized: number | null
  /** This is null if it is unknown. */
  readonly restarts: number | null
  readonly ageMs: number
  /** This is the testnet's folder, or the context of its cluster. */
  readonly place: string
  readonly file: string
}

export interface ConditionRow {
  readonly name: string
  readonly holds: boolean
  /** This is the reason as one word, for programs. */
  readonly code: string
  /** Says what holds, or what is missing. */
  readonly reason: string
}

export interface TestnetReport extends TestnetSummary {
  /** This is empty in a list of several testnets. */
  readonly conditions: readonly ConditionRow[]
}

/** Returns a row for each service, which is shown below the conditions and is no part of `Ready`. */
export const serviceConditions = (rows: readonly NodeRow[]): ConditionRow[] =>
  rows.filter(isService).map(({ name, state, reason, restarts }) => ({
    name: `Service ${name}`,
    holds: state === 'ready' || state === 'finished',
    code: state,
    reason: `${state}${restarts > 0 ? `, after ${plural(restarts, 'restart')}` : ''}${reason && `: ${reason}`}`,
  }))

/** Summarizes a testnet on this machine. Pass the same `names` in each round, so that branches keep their names. */
export function summarizeTestnet(
  {
    name,
    folder,
    record,
    standing,
  }: { name: string; folder: string; record: TestnetRecord | undefined; standing: LocalState },
  observation: Observation | undefined,
  now: number,
  names = new BranchNames(),
): TestnetSummary {
  const answered = [...(observation?.nodes.values() ?? [])].flatMap(status => status ?? [])
  const following = followers(answered)
  const heights = following.map(status => status.head.height)
  const heads = statusBranches(names, answered)
  return {
    name,
    namespace: '',
    state: standing === 'running' ? (record?.phase ?? 'starting') : standing,
    nodes: record?.nodes.filter(node => !node.joins && followsChain(node)).length ?? 0,
    ready: following.length,
    heads: heads.map(head => ({ ...head, count: head.members.length })),
    headCount: chainsOf(heads).length,
    height: heights.length === 0 ? null : { min: Math.min(...heights), max: Math.max(...heights) },
    finalized: answered.length === 0 ? null : Math.max(...answered.map(status => status.finalized.height)),
    restarts: record?.nodes.reduce((sum, node) => sum + node.restarts, 0) ?? 0,
    ageMs: now - (record?.createdAt ?? now),
    place: folder,
    file: record?.file ?? '',
  }
}
