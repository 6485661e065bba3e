// What happened in a recorded run, in order: phases, faults, and what each node reported. Pure.

import { shortHash } from '../../api/hash.ts'
import type { LogLine } from '../../api/log-line.ts'
import { type NodeEvent, UNSEEN } from '../../api/observation.ts'
import type { RunRecord } from '../../chaos/record.ts'
import { clientStartText } from '../../chaos/report/process-lines.ts'
import { changesText } from '../../chaos/verdict/validity/conditions.ts'
import { plural, span } from '../../foundation/format.ts'

export const runEntryKinds = [
  'phase',
  'fault',
  'change',
  'head',
  'block',
  'reorg',
  'finalized',
  'equivocation',
  'peer',
  'mesh',
  'log',
  'trellis',
] as const

export interface RunEntry {
  /** Milliseconds since the epoch, on the clock of the record. */
  readonly at: number
  /** Absent for what concerns the whole testnet. */
  readonly node?: string
  readonly kind: string
  readonly text: string
}

/** What a node answered last; null when it gave no answer. */
export interface RunMoment {
  readonly node: string
  /** The time of the last sample of the node; null before the first. Events may be newer. */
  readonly sampledAt: number | null
  readonly height: number | null
  /** First digits of the hash. */
  readonly head: string | null
  readonly finalized: number | null
  readonly peers: number | null
}

/** `log`: lines of the nodes of that run. */
export function runTimelineOf(record: RunRecord, log: readonly LogLine[] = []): RunEntry[] {
  const names = new Map(record.testnet.nodes.map(({ name, peerId }) => [peerId, name]))
  const validators = new Map(
    record.testnet.nodes.flatMap(({ name, validator }) => (validator ? [[validator, name]] : [])),
  )
  const nameOf = (id: string): string => names.get(id) ?? validators.get(id) ?? shortHash(id)
  return [
    ...record.phases.map(({ phase, at }) => ({ at, kind: 'phase', text: phase })),
    ...record.windows.flatMap(({ fault, injectedAt, endedAt, targets }) => [
      ...(injectedAt === null
        ? []
        : [{ at: injectedAt, kind: 'fault', text: `${fault} begins at ${plural(targets.length, 'node')}` }]),
      ...(endedAt === null ? [] : [{ at: endedAt, kind: 'fault', text: `${fault} is over` }]),
    ]),
    ...record.changes.map(change => ({ at: change.at, kind: 'change', text: changesText([change]) })),
    ...record.events.map(({ node, event }) => ({ at: event.at, node, kind: event.kind, text: textOf(event, nameOf) })),
    ...log.map(({ at, node, source, text }) => ({ at, node, kind: source === 'client' ? 'log' : 'trellis', text })),
  ].sort((a, b) => a.at - b.at)
}

/** The last answer of each node up to that time. */
export function momentOf(record: RunRecord, until: number): RunMoment[] {
  return record.testnet.nodes.map(({ name }) => {
    const sample = record.samples.findLast(({ node, at }) => node === name && at <= until)
    const sampledAt = sample?.at ?? null
    if (!sample?.status) return { node: name, sampledAt, height: null, head: null, finalized: null, peers: null }
    const { head, finalized, peers = null } = sample.status
    return {
      node: name,
      sampledAt,
      height: head.height,
      head: shortHash(head.hash),
      finalized: finalized.height,
      peers,
    }
  })
}

function textOf(event: NodeEvent, nameOf: (id: string) => string): string {
  switch (event.kind) {
    case 'head':
      return `${event.height} ${shortHash(event.hash)}`
    case 'block': {
      const { from, producer, delayMs } = event
      const sender = from === UNSEEN || from === 'unknown' ? '' : ` from ${nameOf(from.replace('sync:', ''))}`
      const parts = [
        `${event.height} ${shortHash(event.hash)}${producer && ` by ${nameOf(producer)}`}`,
        from === 'self' ? 'produced' : `received${sender}, ${span(delayMs)} old`,
        plural(event.transactions, 'transaction'),
      ]
      return parts.join(', ')
    }
    case 'reorg':
      return `reverted ${plural(event.depth, 'block')} above ${event.ancestor.height}, new head ${event.to.height} ${shortHash(event.to.hash)}`
    case 'voted':
    case 'justified':
    case 'finalized':
      return `${event.height} ${shortHash(event.hash)}`
    case 'equivocation':
      return `${nameOf(event.producer)} produced two blocks at height ${event.height}`
    case 'peer':
      return `${event.change} ${nameOf(event.peer)}, ${event.direction}${event.reason && `: ${event.reason}`}`
    case 'mesh':
      return `${event.topic}: ${event.peers.map(nameOf).join(', ') || 'no peers'}`
    case 'sync':
      return `${event.state} at ${event.height}, target ${event.target}`
    case 'snapshot':
      return event.state === 'abandoned' ? `abandoned: ${event.reason}` : `${event.state} at ${event.height}`
    case 'start':
      return clientStartText(event)
    case 'exit':
    case 'timeout':
      return event.reason
    case 'faults':
      return `link rules of ${event.id} ${event.change}`
  }
}
