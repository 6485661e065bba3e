// Schedules the halt of an upgrade with the command in `spec.releases.halt`.

import { HEIGHT_PLACEHOLDER } from '../../../api/testnet/releases.ts'
import { span } from '../../../foundation/text/format.ts'
import type { FaultStart } from '../../journal/record.ts'
import { reasonOf } from '../../target/reason.ts'
import type { LiveTestnet } from '../fault-run.ts'
import { leadingView } from './proposal.ts'

/**
 * The halt is scheduled ahead by the longer of these two. In that time the command must end, and its order must reach
 * all nodes.
 */
const LEAD = { blocks: 10, ms: 10_000 }

/**
 * Runs the command in the validator with the highest head, and records the height. Resolves with the reason if it
 * has failed.
 */
export async function runHaltCommand(
  net: LiveTestnet,
  command: readonly string[],
  start: FaultStart,
): Promise<string | undefined> {
  const { blockIntervalMs, nodes } = net.testnet
  const { name: node, height: head } = leadingView(net, name => nodes.some(it => it.name === name && it.weight > 0))
  const blocks = Math.max(LEAD.blocks, Math.ceil(LEAD.ms / blockIntervalMs))
  const height = head + blocks
  const words = command.map(word => word.replaceAll(HEIGHT_PLACEHOLDER, String(height)))
  const what = `the command that schedules the halt at height ${height}`
  const timeoutMs = blocks * blockIntervalMs
  net.reportStart(start.fault, { upgrade: { height } })
  try {
    const { exit, stdout } = await net.target.exec(node, words, { timeoutMs, signal: net.signal, mergesOutput: true })
    if (exit?.code === 0) return undefined
    const end = exit ? `ended with ${exit.signal ?? `exit code ${exit.code}`}` : `took more than ${span(timeoutMs)}`
    const lastLine = stdout.trim().split('\n').at(-1)
    return `${what} ${end} in ${node}${lastLine ? `: ${lastLine}` : ''}`
  } catch (error) {
    return `${what} could not run in ${node}: ${reasonOf(error)}`
  }
}
