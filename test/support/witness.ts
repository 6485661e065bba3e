// Checks the logs of a simulated run independently of the judge, so that tests can compare the verdict with them. The
// code is pure.

import type { JsonLogLine } from '../../api/observing/json-log.ts'
import { healOf } from '../../chaos/history/heal.ts'
import type { RunHistory } from '../../chaos/history/history.ts'
import { observeMs } from '../../chaos/model/run-length.ts'
import { WITNESSED } from '../../chaos/runner/simulation-job.ts'
import type { WitnessedChain } from '../../sim/witness.ts'

/**
 * Returns the first event in the nodes' logs that must never happen among honest nodes. The judge does not read logs,
 * so this also finds what the record or the verdict has missed.
 */
export function violationIn(log: readonly JsonLogLine[]): string | undefined {
  const finalized = new Map<unknown, unknown>()
  for (const { level, message, fields } of log) {
    if (level === 'error') return `${fields.node} logged an error: ${message}: ${fields.error}`
    if (message === 'peer banned' && !String(fields.name).startsWith('attacker-'))
      return `${fields.node} banned ${fields.name} for ${fields.offence}`
    if (message !== 'finalized') continue
    if ((finalized.get(fields.height) ?? fields.hash) !== fields.hash)
      return `${fields.node} finalized a second block at height ${fields.height}`
    finalized.set(fields.height, fields.hash)
  }
  return undefined
}

/** A node that joined less than this before the end may still be syncing. */
const JOINING_MS = 10_000

const witnessedIn = (log: readonly JsonLogLine[]): (WitnessedChain & { readonly at: number })[] =>
  log.flatMap(({ at, message, fields }) =>
    message === WITNESSED ? { ...(fields as unknown as WitnessedChain), at } : [],
  )

/** The first node that lost blocks which it had accepted, although it kept its data. */
export function chainLostIn(log: readonly JsonLogLine[]): string | undefined {
  const earlier = new Map<string, WitnessedChain>()
  for (const chain of witnessedIn(log)) {
    const { node, moment, finalized, justified, work } = chain
    const before = earlier.get(node)
    earlier.set(node, chain)
    if (!before || before.moment === 'wiped' || moment === 'wiped') continue
    if (finalized < before.finalized) return `${node} lost finalized blocks above height ${finalized}`
    // Fork choice leaves a head with more work only for a later checkpoint.
    if (justified <= before.justified && BigInt(work) < BigInt(before.work)) return `${node} lost blocks of its chain`
  }
  return undefined
}

/**
 * Checks a run that passed. If the nodes were split at its end, returns a description of that. `stopped` lists the
 * nodes that a fault keeps down until the end.
 */
export function splitAtEndOf(
  log: readonly JsonLogLine[],
  stopped: ReadonlySet<string> = new Set(),
): string | undefined {
  const chains = witnessedIn(log).filter(({ node }) => !stopped.has(node))
  const joinedAt = (name: string): number => chains.find(({ node }) => node === name)!.at
  const last = chains.filter(({ moment, node, at }) => moment === 'last' && at - joinedAt(node) >= JOINING_MS)
  const isShared = (hash: string): boolean => last.every(({ tip }) => tip.includes(hash))
  return last[0]?.tip.some(isShared) ? undefined : 'the run passed, but the nodes have no recent block in common'
}

/**
 * Checks a run that passed. Returns a complaint if the runner stopped before it had observed the healed network for the
 * requested time.
 */
export function observationCutShort(history: RunHistory): string | undefined {
  const { record } = history
  const observedMs = history.ended - healOf(history)!.last.at
  const askedMs = observeMs(record.experiment, record.testnet)
  return observedMs < askedMs
    ? `the run passed after ${observedMs} ms of observation instead of ${askedMs} ms`
    : undefined
}
