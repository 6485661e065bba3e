// Describes a testnet in one line, for logs.

import { listed } from '../../foundation/text/listed.ts'
import { withTimeLeft } from '../../sdk/model/time-left.ts'
import { branchLabel, TRUNK } from '../../sdk/watch/branches.ts'
import type { HeadSummary, TestnetPicture } from '../../sdk/watch/picture.ts'

/** `key` changes with everything that is worth a new line, but not with every block. */
export function stateLine({
  report,
  experiments,
  progress,
  at = 0,
}: Pick<TestnetPicture, 'report' | 'experiments' | 'progress'> & { readonly at?: number }): {
  readonly key: string
  readonly text: string
} {
  const { name, state, ready, nodes, height, finalized, heads, conditions } = report
  const wrong = conditions.filter(({ holds }) => !holds)
  const running = experiments.find(({ over }) => !over)
  const faults = running?.faults.filter(fault => fault.state === 'active') ?? []
  const parts = [
    `${name} ${progress?.halt ? 'halted' : state}, ${ready}/${nodes} ready`,
    ...(height === null ? [] : [`height ${height.max}, final ${finalized}`]),
    ...(heads.length === 1 && heads[0]!.name !== TRUNK && heads[0]!.members.length > 0
      ? [`on ${branchLabel(heads[0]!.name)}`]
      : []),
    ...(heads.length > 1 ? heads.map(branchText) : []),
    ...(running ? [`${running.name} ${running.phase}`] : []),
    ...faults.map(fault =>
      withTimeLeft(`fault ${fault.name}${fault.testnet ? ` on ${fault.testnet}` : ''}`, fault, at),
    ),
    ...(progress?.halt ? [progress.halt, ...progress.rounds] : []),
    ...wrong.slice(0, 1).map(({ name, reason }) => `not ${name}: ${reason}`),
  ]
  const key = JSON.stringify([
    state,
    Boolean(progress?.halt),
    ready,
    heads.map(({ name }) => name),
    wrong.map(({ code }) => code),
    running?.phase,
    faults.map(fault => fault.name),
  ])
  return { key, text: parts.join('; ') }
}

const branchText = ({ name, count, height, members }: HeadSummary): string =>
  members.length > 0 ? `${branchLabel(name)}: ${count} at ${height} (${listed(members)})` : `${count} at ${height}`
