// How clients of other projects connect here, and which link faults this kernel supports (chaos/agent/preflight.ts). It is tried in
// new namespaces, so that the machine's network is not touched.
import { execFile } from 'node:child_process'
import { resolve } from 'node:path'
import { promisify } from 'node:util'
import { runIp } from '../../chaos/agent/kernel.ts'
import { type Primitive, tryPrimitives, withDelayLine } from '../../chaos/agent/preflight.ts'
import { findObstacle, inNewNamespaces, OPT_OUT } from '../../operator/local/network/support.ts'
import { type CheckRow, ok, without } from './row.ts'

const execute = promisify(execFile)
const TRY_WITHIN_MS = 20_000
/** The hidden command that prints what `preflight` found. */
export const TRIAL = 'try-kernel'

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

export async function kernelRows(): Promise<CheckRow[]> {
  const obstacle = await findObstacle()
  if (obstacle)
    return [
      without('clients', `connect through TCP relays: ${obstacle.reason}`, `for real packets and UDP, ${obstacle.fix}`),
    ]
  const direct = ok('clients', `connect directly, in namespaces; ${OPT_OUT} in a testnet chooses relays`)
  const [program = '', ...args] = [...inNewNamespaces(), process.execPath, resolve(process.argv[1] ?? ''), TRIAL]
  try {
    const { stdout } = await execute(program, args, { timeout: TRY_WITHIN_MS })
    return [direct, ...primitiveRows(JSON.parse(stdout) as Primitive[])]
  } catch (error) {
    const { stderr, message } = error as { stderr?: string; message: string }
    return [direct, without('faults', (stderr || message).trim().split('\n')[0] ?? '', 'run the check again')]
  }
}

/** Runs in the new namespaces. Where the kernel lacks netem, the delay line needs VXLAN. */
export async function tryKernel(): Promise<Primitive[]> {
  const primitives = await tryPrimitives()
  const hasTunnels = await runIp(undefined, ['link add type vxlan id 1 dstport 4789']).then(
    () => true,
    () => false,
  )
  return hasTunnels ? withDelayLine(primitives) : primitives
}

/** Pure. */
export const primitiveRows = (primitives: readonly Primitive[]): CheckRow[] =>
  primitives.map(({ name, present, reason = '' }) => {
    const use = uses[name] ?? 'some faults'
    if (present) return ok(name, reason ? `missing, so a process of Trellis makes ${use}` : `for ${use}`)
    return without(name, reason, `the kernel cannot inject ${use}; relays can, with ${OPT_OUT} in the testnet`)
  })
