// Formats the progress lines while a testnet starts and stops.

import { isService } from '../../api/testnet/roles.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { plural } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import {
  cannotRun,
  hasAttachedNodes,
  type NodeState,
  requiredNodes,
  type TestnetRecord,
} from '../../local/state/record.ts'
import { canAt } from '../../testnet/experiments/abilities.ts'

const stateTexts: Partial<Record<NodeState, string>> = {
  stopped: 'not started yet',
  starting: 'starting',
  waiting: 'crashed, restarts',
  paused: 'paused',
  killed: 'killed',
}

/**
 * Returns a line such as `5/8 nodes ready, waiting for miner-3: starting`. It gives no reasons, because the error will
 * have them in full. Returns undefined once all nodes are ready, which `readyLine` then reports.
 */
export function startLine(record: TestnetRecord): string | undefined {
  const nodes = requiredNodes(record)
  const counted = nodes.filter(node => !isService(node))
  const ready = counted.filter(node => node.state === 'ready').length
  const unable = nodes.filter(cannotRun).map(node => node.name)
  const waiting = nodes.filter(node => node.state !== 'ready' && !cannotRun(node))
  const line = `${ready}/${counted.length} nodes ready${unable.length > 0 ? `, cannot run: ${listed(unable)}` : ''}`
  const [firstWaiting] = waiting
  if (!firstWaiting) return unable.length > 0 ? line : undefined
  const { state } = waiting.find(node => node.state === 'waiting') ?? firstWaiting
  const names = waiting.flatMap(node => (node.state === state ? node.name : []))
  const text =
    hasAttachedNodes(record) && ['stopped', 'starting'].includes(state) ? 'attaching' : (stateTexts[state] ?? state)
  return `${line}, waiting for ${listed(names)}: ${text}`
}

/** Returns a line such as `net: 4 nodes and 1 service ready`. */
export function readyLine(record: TestnetRecord): string {
  const started = requiredNodes(record)
  const services = started.filter(isService).length
  return `${record.name}: ${plural(started.length - services, 'node')}${services > 0 ? ` and ${plural(services, 'service')}` : ''} ready`
}

export const endLine = ({ metadata: { name }, spec }: Testnet): string =>
  canAt({ spec }, 'supervisor') ? `taking ${name} down` : `detaching from ${name}`
