// Warns of clients that run but cannot reach each other, such as those that listen on a fixed port.

import { pause } from '../../foundation/async/pause.ts'
import { required } from '../../foundation/required.ts'
import type { TestnetRecord } from '../../local/state/record.ts'
import { askNodes } from '../../local/supervisor/ask-nodes.ts'
import { localConditions } from '../../testnet/state/convergence.ts'
import type { StepListener } from '../driver.ts'

/** A healthy client listens and dials within this time of being ready. */
const CONNECTS_WITHIN_MS = 4_000
const POLL_MS = 250

/**
 * Prints a warning if a client fails to connect for some seconds, with the reason that `trellis status` gives. If no
 * dial has failed, it returns immediately.
 */
export async function warnIfUnconnected(
  record: TestnetRecord,
  progress: StepListener,
  signal: AbortSignal,
): Promise<void> {
  if (!record.nodes.some(({ address }) => address.client)) return
  for (const deadline = Date.now() + CONNECTS_WITHIN_MS; !signal.aborted; await pause(POLL_MS, signal)) {
    const seen = await askNodes(record)
    const conditions = localConditions(seen, record.chain)
    const connected = required(
      conditions.find(({ name }) => name === 'Connected'),
      'the condition Connected',
    )
    if (connected.code !== 'NodesAlone' || !seen.nodes.values().some(status => status?.dialFailure)) return
    if (Date.now() >= deadline)
      return progress.line(`warning: ${record.name} is not connected yet: ${connected.reason}`)
  }
}
