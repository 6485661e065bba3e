// A testnet as `trellis status` shows it. Pure.

import type { Branch } from '../../api/observing/branch.ts'
import { followsChain, isService } from '../../api/testnet/roles.ts'
import { BranchNames, chainsOf } from '../../chaos/model/chain/branches.ts'
import { plural } from '../../foundation/text/format.ts'
import type { TestnetRecord } from '../../local/state/record.ts'
import type { LocalState } from '../../local/state/testnets.ts'
import type { Observation } from '../../testnet/state/convergence.ts'
import { followers, statusBranches } from '../../testnet/state/head-groups.ts'
import type { NodeRow } from './node-rows.ts'

/** Without the operator, a cluster gives only the number of its nodes: `members` is then empty, and the name is `?`. */
export interface HeadSummary extends Branch {
  /** How many nodes follow it. */
  readonly count: number
}

export interface TestnetSummary {
  readonly name: string
  /** Empty on this machine. */
  readonly namespace: string
  /** The record's phase, or `dead` when its supervisor is gone. */
  readonly state: TestnetRecord['phase'] | 'dead'
  /** How many have joined, without twins and services. */
  readonly nodes: number
  readonly ready: number
  readonly heads: readonly HeadSummary[]
  /** Number of chains; more than one is a split. */
  readonly headCount: number
  readonly height: { readonly min: number; readonly max: number } | null
  readonly finalized: number | null
  /** Null when unknown. */
  readonly restarts: number | null
  readonly ageMs: number
  /** Its folder, or the context of its cluster. */
  readonly place: string
  readonly file: string
}

export interface ConditionRow {
  readonly name: string
  readonly holds: boolean
  /** One word for programs. */
  readonly code: string
  /** What holds, or what is missing. */
  readonly reason: string
}

export interface TestnetReport extends TestnetSummary {
  /** Empty in lists of several testnets. */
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

/** `names`: of the rounds before. */
export function summarize(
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
