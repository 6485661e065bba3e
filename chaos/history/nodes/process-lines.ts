// The starts and ends of processes during a run, as lines that a user can compare with the logs of the clients.

import { crashesOf, isCrash } from '../../../api/observing/node-exit.ts'
import type { ClientStart } from '../../../api/observing/observation.ts'
import { MAX_PROCESS_LINES } from '../../../api/results/verdict.ts'
import { span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { NodeExit } from '../../journal/record.ts'
import { SPELL_MS } from '../constants.ts'
import type { RunHistory } from '../history.ts'
import { clockText, firstLines, moment } from '../wording.ts'
import { clientStarts, timelineOf } from './timeline.ts'

const askers = { experiment: 'the experiment', user: 'the user', trellis: 'Trellis' }

/**
 * Returns lines such as `12:00:41.250 UTC miner-0 got SIGTERM, and 5.0 s later ended with exit code 0 (asked by
 * the experiment)`.
 */
export function processLines(...histories: RunHistory[]): readonly string[] {
  const lines = histories
    .flatMap(processEntries)
    .sort((a, b) => a.at - b.at)
    .map(({ at, node, text }) => `${clockText(at)} ${node} ${text}`)
  return firstLines(lines, MAX_PROCESS_LINES)
}

/**
 * Returns what happened to processes, in no order: ends, starts, holds at failpoints and the start of tracing. Each
 * text continues the name of its node.
 */
export const processEntries = (history: RunHistory): { at: number; node: string; text: string; exit?: NodeExit }[] => [
  ...(history.record.exits ?? []).map(exit => ({ node: exit.node, at: exit.at, text: endLine(exit), exit })),
  ...clientStarts(history).map(({ node, event }) => ({ node, at: event.at, text: clientStartText(event) })),
  // Kills and stops are left out here, because the exits above already list them.
  ...history
    .events('process')
    .flatMap(({ node, event: { at, name, change } }) =>
      change === 'killed' || change === 'stopped' ? [] : { node, at, text: `process ${name} was ${change} by Trellis` },
    ),
  ...history.events('failpoint').map(({ node, event: { at, where } }) => ({ node, at, text: `was held ${where}` })),
  ...watchLines(history),
]

/** Returns a line for each time that the tracer began to watch a node's writes for a power loss. */
function watchLines({ record }: RunHistory) {
  const text = 'is traced for a power loss from now on, with a seccomp filter and no_new_privs'
  const lines = record.windows
    .flatMap(({ hits = [] }) => hits)
    .filter(({ node }) => record.testnet.nodes.some(({ name }) => name === node))
    .flatMap(({ node, lost }) => (lost?.watchedSince === undefined ? [] : [{ node, at: lost.watchedSince, text }]))
  return [...new Map(lines.map(line => [`${line.node} ${line.at}`, line])).values()]
}

/** Says how a process ended and who asked for that, as words that follow the name of its node. */
function endLine(exit: NodeExit): string {
  if (exit.isConsequence) return `${exit.reason} (after it lost another process to a fault)`
  if (!exit.askedBy) return `${exit.reason} (not asked for)`
  return `${exit.reason} (asked by ${askers[exit.askedBy]}${isCrash(exit) ? '; the shutdown failed' : ''})`
}

/** Describes the start of a client, as words that follow the name of its node. */
export function clientStartText(start: ClientStart): string {
  const { data, kept = [], trusted, maintained, stored, heldMs, ranOut, nice } = start
  const found = stored?.height === undefined ? '' : ` up to height ${stored.height}`
  const wipe = `after a wipe${kept.length > 0 ? ` that kept ${listed(kept)}` : ''}`
  const hold = `; traffic with its peers was held for ${span(heldMs)}${ranOut ? ', which is the limit' : ''}`
  const began = { none: 'without data', kept: `on its data${found}`, wiped: wipe }[data]
  const sync = trusted ? `, for a state sync that trusts block ${trusted.height}` : ''
  const { files = [], commands = [] } = maintained ?? {}
  const work = [...files.map(path => `a change of ${path}`), ...commands.map(command => `\`${command}\``)]
  return `has started ${began}${work.length > 0 ? `, after ${listed(work)}` : ''}${sync}${nice ? `, with nice ${nice}` : ''}${heldMs > 0 ? hold : ''}`
}

/**
 * Returns a text such as `miner-0 crashed 1.2 s after its restart: it ended with exit code 2: panic: wrong app hash`.
 */
export function crashText(history: RunHistory, { node, at, askedBy, reason, process }: NodeExit): string {
  const how = `${process ? 'its' : 'it'} ${reason}`
  if (askedBy) return `${node} failed to shut down cleanly: ${how}`
  const swap = history.windows
    .filter(({ compiled }) => compiled.traits.process === 'replace')
    .flatMap(({ record: { fault, hits = [] } }) => hits.map(hit => ({ fault, ...hit })))
    .find(hit => hit.node === node && hit.at <= at && at <= (hit.until ?? at))
  if (swap) return `${node} crashed ${span(at - swap.at)} after ${swap.fault} started the other build: ${how}`
  const stop = timelineOf(history, node).stops.findLast(({ how, to }) => how !== 'pause' && to <= at)
  return `${node} crashed ${stop ? `${span(at - stop.to)} after its restart` : moment(history, at)}: ${how}`
}

/** Quotes why the node has given no status since that time: how its process ended, or else its last error. */
export function whySilent(history: RunHistory, node: string, since: number): string | undefined {
  const { record } = history
  // A sidecar answers for a moment after its client has ended, so the exit may be a little before `since`.
  const exit = crashesOf(record).find(exit => exit.node === node && exit.at >= since - SPELL_MS)
  if (exit) return `${node} ${exit.reason} (${clockText(exit.at)})`
  const error = record.statusErrors?.findLast(other => other.node === node && other.at >= since)
  return error && `${node} reports "${error.message}"`
}
