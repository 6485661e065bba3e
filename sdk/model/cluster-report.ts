// Derives what `trellis status` shows of a Testnet in a cluster.

import { isProgressCondition, testnetConditions } from '../../api/cluster/conditions.ts'
import type { TestnetStatus } from '../../api/cluster/status.ts'
import type { Branch } from '../../api/observing/branch.ts'
import { BRANCH_COLOURS, chainsOf } from '../../chaos/model/chain/branches.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import type { ConditionRow, TestnetReport } from './testnet-summary.ts'

/** These reasons of `Provisioned` do not go away by themselves. */
const permanentFailures = new Set(['Invalid', 'TooLarge', 'NameTaken'])

/** Returns the report of a Testnet. `heads` are the branches with their members, if the operator has reported them. */
export function clusterReport(
  { metadata, spec, status = {} }: StoredTestnet,
  heads: readonly Branch[] | undefined,
  context: string,
  now: number,
): TestnetReport {
  const { nodes, height, finalizedHeight } = status
  const listed = (status.heads ?? []).map(({ hash, height, members }, index, { length }) => ({
    name: '?',
    hash,
    height,
    count: members,
    members: [],
    forkHeight: null,
    isBehind: false,
    rivals: [],
    colour: length > 1 ? Math.min(index + 1, BRANCH_COLOURS) : 0,
  }))
  const created = Date.parse(String(metadata.creationTimestamp))
  return {
    name: metadata.name,
    namespace: metadata.namespace ?? '',
    state: metadata.deletionTimestamp ? 'stopping' : stateOf(spec, status),
    nodes: nodes?.desired ?? 0,
    ready: nodes?.ready ?? 0,
    heads: heads?.map(head => ({ ...head, count: head.members.length })) ?? listed,
    headCount: heads ? chainsOf(heads).length : (status.headCount ?? listed.length),
    height: height ?? null,
    finalized: finalizedHeight ?? null,
    restarts: null,
    ageMs: Number.isFinite(created) ? now - created : 0,
    place: context,
    file: '',
    conditions: [...conditionRows(status), ...serviceRows(spec, status)],
  }
}

function serviceRows(spec: unknown, { groups = [] }: TestnetStatus): ConditionRow[] {
  const services = (spec as { services?: { name?: string }[] } | undefined)?.services ?? []
  return groups
    .filter(group => services.some(({ name }) => name === group.name))
    .map(({ name, ready }) => {
      const state = ready > 0 ? 'ready' : 'not ready'
      return { name: `Service ${name}`, holds: ready > 0, code: state.replace(' ', '-'), reason: state }
    })
}

/** Returns the Testnet's conditions in their usual order, without those that only report progress. */
export function conditionRows({ conditions = [] }: TestnetStatus): ConditionRow[] {
  const rank = (type: string): number => {
    const at = (testnetConditions as readonly string[]).indexOf(type)
    return at < 0 ? testnetConditions.length : at
  }
  return conditions
    .filter(condition => !isProgressCondition(condition))
    .sort((a, b) => rank(a.type) - rank(b.type))
    .map(({ type, status, message, reason }) => ({
      name: type,
      holds: status === 'True',
      code: reason,
      reason: message || reason,
    }))
}

function stateOf(spec: unknown, { conditions = [], nodes }: TestnetStatus): TestnetReport['state'] {
  const reason = conditions.find(({ type, status }) => type === 'Provisioned' && status === 'False')?.reason
  if (reason !== undefined && permanentFailures.has(reason)) return 'failed'
  if ((spec as { suspend?: unknown } | undefined)?.suspend === true) return nodes?.ready ? 'stopping' : 'stopped'
  return nodes?.ready ? 'running' : 'starting'
}
