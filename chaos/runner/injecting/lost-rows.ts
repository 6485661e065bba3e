// Keeps link faults intact across restarts. A node that applies its link rules itself loses them and their counters
// with its process, and gets the rules again once it answers. Until then only the nodes on the other side of a cut
// block its traffic. If one of those started at the same time, neither would have the rules, and the two could talk
// across the cut. So this file starts such nodes one after the other. A *row* is a link rule.

import type { ProcessAct } from '../../../api/control/node-action.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { unlessAborted } from '../../../foundation/async/unless-aborted.ts'
import { linkEvidence } from '../../faults/families/links.ts'
import type { RunRecord } from '../../journal/record.ts'
import { type CompiledFault, linkUnder, rowId } from '../../model/network/link-rules.ts'
import type { NodeClient } from '../../target/node-client.ts'
import type { ActOnNodes, ChaosTarget } from '../../target/target.ts'
import type { Recorder } from '../recorder.ts'

/**
 * A node waits at most this long for others to get their rules. It is below `ALLOWANCE_MS`, after which the supervisor
 * starts a killed node by itself.
 */
const ROWS_WITHIN_MS = 3_000
const POLL_EVERY_MS = 100
/** A kill waits at most this long for the counters of a node. */
const COUNTERS_WITHIN_MS = 500

/** The part of a session that is needed here. */
interface LiveRun {
  readonly experiment: { readonly name: string }
  readonly target: Pick<ChaosTarget, 'links'>
  readonly processClients: ReadonlyMap<string, NodeClient>
  readonly compiled: readonly CompiledFault[]
  readonly record: Pick<RunRecord, 'windows'>
  readonly recorder: Pick<Recorder, 'evidence'>
  /** This has an entry for each fault while it is in force. */
  readonly renewals: ReadonlyMap<string, (node: string) => Promise<void>>
}

/**
 * Wraps `act` so that it records the counters of a process before it ends it. The wrapper also delays the start of a
 * node while another node across a cut has started and still lacks its rules.
 */
export function withLostRowsCovered(act: ActOnNodes, session: LiveRun): ActOnNodes {
  /**
   * Other nodes must wait for these starts. A node may have several entries, because it may be started again before it
   * has its rules.
   */
  const starting = new Set<{ readonly node: string }>()

  const inForce = (): CompiledFault[] => session.compiled.filter(({ fault }) => session.renewals.has(fault.name))
  const idOf = (fault: string): string => rowId(session.experiment.name, fault)
  const isCut = (a: string, b: string): boolean =>
    inForce().some(fault => linkUnder(fault, a, b).drop || linkUnder(fault, b, a).drop)
  const isAnyStartingAcross = (node: string): boolean => starting.values().some(other => isCut(node, other.node))

  /** Records the node's counters for each fault in force, before they are lost with its process. */
  async function recordCounters(node: string): Promise<void> {
    const signal = AbortSignal.timeout(COUNTERS_WITHIN_MS)
    const client = session.processClients.get(node)
    for (const window of session.record.windows.filter(({ fault }) => session.renewals.has(fault))) {
      const status = await client?.row(idOf(window.fault), { signal }).catch(() => undefined)
      if (status) session.recorder.evidence(window.fault, linkEvidence(node, status))
      // A fault of the disk or the CPU has no link rule. Its counters come with each renewal.
      const renewed = status || signal.aborted ? undefined : session.renewals.get(window.fault)?.(node)
      if (renewed) await unlessAborted(renewed, signal).catch(() => {})
    }
  }

  /** Waits until the node has the link rules of all its cuts again, for at most `ROWS_WITHIN_MS`. */
  async function waitForLinkRules(node: string): Promise<void> {
    for (const signal = AbortSignal.timeout(ROWS_WITHIN_MS); !signal.aborted; await pause(POLL_EVERY_MS, signal)) {
      const cuts = inForce().filter(({ link, targets }) => link.drop && targets.includes(node))
      if (cuts.length === 0) return
      const ids = await session.target.links.inForce(node, { signal }).catch(() => undefined)
      if (cuts.every(({ fault }) => ids?.includes(idOf(fault.name)))) return
    }
  }

  /** Calls `start` once no node across a cut is starting, or after `ROWS_WITHIN_MS`. */
  async function startWhenSafe<T>(node: string, start: () => Promise<T>): Promise<T> {
    const signal = AbortSignal.timeout(ROWS_WITHIN_MS)
    while (isAnyStartingAcross(node) && !signal.aborted) await pause(POLL_EVERY_MS, signal)
    const started = start()
    const entry = { node }
    starting.add(entry)
    void started
      .then(() => waitForLinkRules(node))
      .catch(() => {})
      .then(() => starting.delete(entry))
    return await started
  }

  return (node, action, options) => {
    const restarts = action === 'restart' || action === 'restore'
    async function countAndAct(): Promise<ProcessAct> {
      if (restarts || action === 'kill' || action === 'halt') await recordCounters(node)
      return await act(node, action, options)
    }
    return restarts || action === 'revive' ? startWhenSafe(node, countAndAct) : countAndAct()
  }
}
