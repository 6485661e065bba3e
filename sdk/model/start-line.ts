// The progress line while a testnet starts. Pure.

import { listed } from '../../foundation/listed.ts'
import { cannotRun, type NodeState, type TestnetRecord } from '../../local/record.ts'

const stateTexts: Partial<Record<NodeState, string>> = {
  stopped: 'not started yet',
  starting: 'starting',
  paused: 'paused',
  killed: 'killed',
}

/** `5/8 nodes ready, waiting for miner-3: ended by SIGKILL, restarts` */
export function startLine(record: TestnetRecord): string {
  const nodes = record.nodes.filter(({ joins }) => !joins)
  const ready = nodes.filter(node => node.state === 'ready').length
  const unable = nodes.filter(cannotRun).map(node => node.name)
  const waiting = nodes.filter(node => node.state !== 'ready' && !cannotRun(node))
  const line = `${ready}/${nodes.length} nodes ready${unable.length > 0 ? `, cannot run: ${listed(unable)}` : ''}`
  if (waiting.length === 0) return line
  const troubled = waiting.find(node => node.reason !== undefined && node.state !== 'starting')
  if (troubled)
    return `${line}, waiting for ${troubled.name}: ${troubled.reason}${troubled.state === 'waiting' ? ', restarts' : ''}`
  const [first] = waiting
  const state = first ? (stateTexts[first.state] ?? first.state) : ''
  return `${line}, waiting for ${listed(waiting.map(node => node.name))}: ${state}`
}
