// Describes a testnet in one line, for `trellis watch --plain`.

import { listed } from '../../foundation/text/listed.ts'
import { withTimeLeft } from '../../sdk/model/time-left.ts'
import { branchLabel, TRUNK } from '../../sdk/watch/branches.ts'
import type { HeadSummary, TestnetPicture } from '../../sdk/watch/picture.ts'

export interface StateLine {
  /** The key changes with everything that is worth a new line, but not with every block. */
  readonly key: string
  readonly text: string
}

export function stateLine({
  report,
  experiments,
  progress,
  at = 0,
}: Pick<TestnetPicture, 'report' | 'experiments' | 'progress'> & { readonly at?: number }): StateLine {
  const { name, state, ready, nodes, height, finalized, heads, conditions } = report
  const unmet = conditions.filter(({ holds }) => !holds)
  const running = experiments.find(({ over }) => !over)
  const faults = running?.faults.filter(fault => fault.state === 'active') ?? []
  const parts = [
    `${name} ${progress?.halt ? 'halted' : state}, ${ready}/${nodes} ready`,
    ...(height === null ? [] : [`height ${height.max}, final ${finalized}`]),
    ...branchTexts(heads),
    ...(running ? [`${running.name} ${running.phase}`] : []),
    ...faults.map(fault =>
      withTimeLeft(`fault ${fault.name}${fault.testnet ? ` on ${fault.testnet}` : ''}`, fault, at),
    ),
    ...(progress?.halt ? [progress.halt, ...progress.rounds] : []),
    ...unmet.slice(0, 1).map(({ name, reason }) => `not ${name}: ${reason}`),
  ]
  const key = JSON.stringify([
    state,
    Boolean(progress?.halt),
    ready,
    heads.map(({ name }) => name),
    unmet.map(({ code }) => code),
    running?.phase,
    faults.map(fault => fault.name),
  ])
  return { key, text: parts.join('; ') }
}

/** Describes each of several branches. A single branch is named only if it comes from a fork. */
function branchTexts(heads: readonly HeadSummary[]): string[] {
  if (heads.length > 1) return heads.map(branchText)
  return heads
    .filter(({ name, members }) => name !== TRUNK && members.length > 0)
    .map(({ name }) => `on ${branchLabel(name)}`)
}

const branchText = ({ name, count, height, members }: HeadSummary): string =>
  members.length > 0 ? `${branchLabel(name)}: ${count} at ${height} (${listed(members)})` : `${count} at ${height}`
