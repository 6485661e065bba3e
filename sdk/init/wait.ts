// Lets `trellis init` wait until the *members* of a source, which are the services, containers, pods or URLs that it
// examines, have opened their APIs.

import { pause } from '../../foundation/async/pause.ts'
import { plural } from '../../foundation/text/format.ts'
import type { StepListener } from '../driver.ts'
import type { ProbedMember } from './chains.ts'
import { type NodeSource, type OpenMember, programOf } from './source.ts'

export const ROUND_MS = 1_000
/** Probing ends when nothing has changed for this long. `starting` applies while a node may still be starting. */
const QUIET_MS = { starting: 40_000, settled: 8_000 }
const MAX_WAIT_MS = 180_000

export interface WaitTerms {
  /** The user wants to wait this long for members that answer no known API, and then for blocks. */
  readonly waitMs?: number | undefined
  readonly progress: StepListener
  readonly signal: AbortSignal
}

/**
 * Finds out what each port speaks. Members that were already running are probed once, unless `waitMs` is set.
 * @throws the signal's reason
 */
export async function probeMembers(
  { members, selection }: NodeSource,
  { waitMs, progress, signal }: WaitTerms,
): Promise<ProbedMember[]> {
  const deadline = Date.now() + (waitMs ?? (selection.kind === 'compose' ? MAX_WAIT_MS : 0))
  for (let last = { text: '', at: 0 }; ; await pause(ROUND_MS, signal)) {
    signal.throwIfAborted()
    const probed = await Promise.all(members.map(async member => ({ ...member, ports: await member.probe() })))
    const { nodes = [], others = [] } = Object.groupBy(probed, it =>
      it.ports.some(({ node }) => node) ? 'nodes' : 'others',
    )
    progress.update(`a standard API answers at ${nodes.length} of ${plural(probed.length, 'place')}`)
    const text = JSON.stringify(probed)
    // A result counts only when it repeats. A node that has just started may miss one request, and so seem to have
    // another role.
    const isConfirmed = text === last.text
    if (!isConfirmed) last = { text, at: Date.now() }
    const mayBeStarting = others.some(other =>
      nodes.length > 0 ? nodes.some(node => programOf(node) === programOf(other)) : !other.ports.some(({ url }) => url),
    )
    const isQuiet = waitMs === undefined && Date.now() - last.at >= QUIET_MS[mayBeStarting ? 'starting' : 'settled']
    if ((others.length === 0 && isConfirmed) || isQuiet || Date.now() >= deadline)
      return await Promise.all(probed.map(withEnding))
  }
}

const withEnding = async (member: ProbedMember & OpenMember): Promise<ProbedMember> =>
  member.ports.length > 0 ? member : { ...member, ending: await member.readEnding?.() }
