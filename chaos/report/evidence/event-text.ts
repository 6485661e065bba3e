// Words the events that nodes report. The timeline shows each text after the node's name and the event's kind. This
// file is pure.

import { type NodeEvent, UNSEEN } from '../../../api/observing/observation.ts'
import { shortHash } from '../../../api/values/hash.ts'
import { plural, span } from '../../../foundation/text/format.ts'
import { clientStartText } from '../../history/nodes/process-lines.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { alarmLines } from '../../verdict/liveness/alarm-text.ts'

/** Returns a function that words an event, with the names of these nodes in the place of their ids and keys. */
export function eventTexts({ nodes }: TestnetFacts): (event: NodeEvent) => string {
  const names = new Map(
    nodes.flatMap(({ name, peerId, validator }) => [peerId, validator].map(id => [id, name] as const)),
  )
  return event => textOf(event, id => names.get(id) ?? shortHash(id))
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
    case 'process':
      return `${event.name} ${event.change}`
    case 'failpoint':
      return `held ${event.where}`
    case 'released':
      return 'the held thread continues'
    case 'exit':
    case 'timeout':
      return event.reason
    case 'alarm':
      return `${event.name}: ${[event.text, ...alarmLines(event)].join('\n')}`
    case 'assertion':
      return `"${event.message}" is ${event.isReached ? '' : 'not yet '}reached`
    case 'faults':
      return `link rules of ${event.id} ${event.change}`
  }
}
