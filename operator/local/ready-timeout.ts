import { USUAL_START_TIMEOUT_MS } from '../../api/exec.ts'
import type { Testnet } from '../../api/testnet.ts'
import { milliseconds } from '../../api/units.ts'

/** For a companion to start, and to say why its client did not. */
const REPORT_MS = 5_000

/** Returns how long all nodes of a testnet may take to be ready: it grows with their number, as they share the machine's cores. */
export function readyTimeoutMs({ spec: { groups } }: Testnet): number {
  const startsMs = groups.map(({ client }) => {
    const { startTimeout, prepare = [], processes = [] } = client?.exec ?? {}
    const steps = 1 + prepare.length + processes.filter(({ listens }) => listens).length
    return startTimeout ? steps * milliseconds(startTimeout) : 0
  })
  return (
    Math.max(USUAL_START_TIMEOUT_MS, ...startsMs) +
    REPORT_MS +
    1_000 * groups.reduce((sum, { count }) => sum + count, 0)
  )
}
