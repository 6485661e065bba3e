// Checks how the clients of other projects can connect on this machine, and which link faults its kernel supports
// (runtime/network/preflight.ts). The trial runs in new namespaces, so that it does not touch the machine's network.
import { resolve } from 'node:path'
import { type Obstacle, OPT_OUT, tryInNamespaces } from '../../local/network/support.ts'
import { type Primitive, tryPrimitives, withDelayLine } from '../../runtime/network/preflight.ts'
import { type CheckRow, ok, without } from './row.ts'

/** This hidden command prints the result of `tryKernel`. */
export const TRY_KERNEL_COMMAND = 'try-kernel'

/** Says for each feature of the kernel which faults need it. */
const uses: Readonly<Record<string, string>> = {
  'timed-sets': 'faults',
  numgen: 'packet loss',
  priority: 'latency or bandwidth limits',
  htb: 'latency or bandwidth limits',
  blackhole: 'loss of sent packets',
  tbf: 'bandwidth limits',
  netem: 'latency',
  'netem-jitter': 'jitter',
}

/** Returns the rows of `trellis check`. `obstacle` is the reason why network namespaces do not work here, if any. */
export async function kernelRows(obstacle: Obstacle | undefined): Promise<CheckRow[]> {
  if (obstacle)
    return [
      without('clients', `connect through TCP relays: ${obstacle.reason}`, `for real packets and UDP, ${obstacle.fix}`),
    ]
  const direct = ok('clients', `connect directly, in namespaces; ${OPT_OUT} in a testnet chooses relays`)
  try {
    const found = await tryInNamespaces([process.execPath, resolve(process.argv[1] ?? ''), TRY_KERNEL_COMMAND])
    return [direct, ...primitiveRows(JSON.parse(found) as Primitive[])]
  } catch (error) {
    return [direct, without('faults', (error as Error).message, 'run the check again')]
  }
}

/** Finds out which network features the kernel has. It must run inside the new namespaces. */
export async function tryKernel(): Promise<Primitive[]> {
  const primitives = await tryPrimitives()
  const { isHubLinePossible } = await import('../../local/network/hub-line.ts')
  return (await isHubLinePossible()) ? withDelayLine(primitives) : primitives
}

/** Returns a row for each network feature of the kernel. */
export const primitiveRows = (primitives: readonly Primitive[]): CheckRow[] =>
  primitives.map(({ name, present, reason = '' }) => {
    const use = uses[name] ?? 'some faults'
    if (present) return ok(name, reason ? `Trellis makes ${use} itself, so the kernel need not` : `for ${use}`)
    return without(name, reason, `the kernel cannot inject ${use}; relays can, with ${OPT_OUT} in the testnet`)
  })
