// Processes that ended, or replaced others, although no fault ended them.
import { plural } from '../../foundation/format.ts'
import { allHalts, exitText, isHalted, unexpectedExits } from './exits.ts'
import { isInSpans } from './impairments.ts'
import { type Observations, type Replacement, replacementsOf } from './observations.ts'

/** A process may start this long before the time that the supervisor recorded for it. */
const EARLY_MS = 500

/** More than any distance. */
const SAME_MS = 1e12

interface Process {
  readonly pid: number
  readonly startedAt: number
  /** When it first answered. */
  readonly seenAt: number
}

/** Returns a line for each node whose process ended without a fault: its first end, or else the ids of its processes. */
export function unexpectedRestarts(observations: Observations): string[] {
  const exits = Map.groupBy(unexpectedExits(observations), ({ node }) => node)
  const ended = [...exits.values()].map(
    own => `${exitText(observations, own[0]!)}${own.length > 1 ? ` (${own.length} times in all)` : ''}`,
  )
  const others = observations.names.filter(node => !exits.has(node))
  return [...ended, ...seenInSamples(observations, new Set(others))]
}

/** Sums up the lines of `unexpectedRestarts`. */
export function restartsText(observations: Observations, lines: readonly string[]): string {
  const exits = unexpectedExits(observations)
  const nodes = plural(lines.length, 'node')
  if (exits.length === 0) return `${nodes} restarted unexpectedly`
  const what = exits.every(({ askedBy }) => askedBy) ? 'failed to shut down' : 'ended unexpectedly'
  const fix = exits.some(({ askedBy, sent }) => askedBy && !sent?.includes('SIGKILL'))
    ? '; if a client shuts down like this by design, set `client.exec.stopSignal` or `client.exec.cleanExitCodes`'
    : ''
  return `${nodes} ${what}: ${lines.slice(0, 3).join('; ')}${fix}`
}

function seenInSamples(observations: Observations, nodes: ReadonlySet<string>): string[] {
  const halts = allHalts(observations)
  const faults = replacementsOf(observations)
  const processes = new Map<string, Process[]>()
  for (const { digests, answeredAt } of observations.rounds) {
    for (const [node, { pid, startedAt }] of digests) {
      // The supervisor starts a release that has halted again, until the upgrade replaces it.
      if (!nodes.has(node) || isHalted(halts, node, startedAt)) continue
      const known = processes.get(node) ?? []
      processes.set(node, known)
      if (!known.some(process => process.pid === pid && process.startedAt === startedAt))
        known.push({ pid, startedAt, seenAt: answeredAt.get(node)! })
    }
  }
  return [...processes].flatMap(([node, [first, ...others]]) => {
    const unexpected = withoutCause(others, faults.get(node) ?? []).filter(
      ({ startedAt }) => !isInSpans(observations.failStops, node, startedAt),
    ).length
    if (unexpected === 0) return []
    const pids = [first!, ...others].slice(0, 4).map(({ pid }) => pid)
    const seen = `${node}: process ${pids.join(' was replaced by ')}`
    return [unexpected < others.length ? `${seen}; faults caused ${others.length - unexpected}` : seen]
  })
}

/**
 * Returns those of the processes that no fault started. Each fault starts one process, which no sample may have seen: a process belongs
 * to the fault nearest to its start, and later ones to later faults. In a pod the new process starts at once, and waits for the
 * end of a kill.
 */
function withoutCause(processes: readonly Process[], faults: readonly Replacement[]): Process[] {
  let left = [...faults].sort((a, b) => a.endedAt - b.endedAt)
  const without: Process[] = []
  for (const process of processes) {
    const { pid, startedAt, seenAt } = process
    // A fault that came after its first answer ended it, and did not start it.
    const possible = left.filter(({ endedAt }) => endedAt <= startedAt + EARLY_MS && endedAt <= seenAt)
    // A fault that ended this process started it only where all processes have the same id, as in pods.
    const distance = ({ startsAt, pid: ended }: Replacement): number =>
      Math.max(0, startedAt - startsAt) + (ended === pid ? SAME_MS : 0)
    const cause = possible.toSorted((a, b) => distance(a) - distance(b))[0]
    if (cause === undefined) without.push(process)
    else left = left.slice(left.indexOf(cause) + 1)
  }
  return without
}
