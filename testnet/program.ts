// Which of our programs runs the nodes of a testnet, and with which settings of Node.js. The same on one machine and
// in pods.
import { protocolOf, type Testnet } from '../api/testnet/testnet.ts'

/** Node.js flags for a node process. Its young generation has 2 x 2 MiB until node/heap-policy.ts lets it grow. */
export const nodeFlags: readonly string[] = ['--min-semi-space-size=2', '--max-semi-space-size=16']
/** Node.js flags for an idle sidecar. It makes few objects, so a larger young generation would only cost memory. */
const sidecarFlags: readonly string[] = ['--max-semi-space-size=1']

/** The environment of a node process. Two malloc arenas instead of one for each thread save 5 MiB. */
export const nodeEnvironment = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv => ({ MALLOC_ARENA_MAX: '2', ...env })

export interface ProgramSpec extends Pick<Testnet['spec'], 'load'> {
  readonly chain: Pick<Testnet['spec']['chain'], 'protocol' | 'execution'>
}

/** A service always runs under a sidecar, like a client with the protocol `exec`, whatever the nodes run. */
export const SERVICE_PROGRAM: ProgramSpec = { chain: { protocol: 'exec' } }

/**
 * Returns the Node.js flags for the processes of a testnet. Under load a sidecar gets a larger heap, because with the
 * small one it spent a quarter of its time on garbage collection.
 */
export const flagsOf = (spec: ProgramSpec | undefined): readonly string[] =>
  spec && bundleOf(spec) === 'sidecar' && !spec.load ? sidecarFlags : nodeFlags

/** Returns which program runs a node: the built-in node, a client's sidecar, or a node with an execution client. */
export function bundleOf(spec: ProgramSpec): 'node' | 'sidecar' | 'execution' {
  if (protocolOf(spec) !== 'trellis') return 'sidecar'
  return spec.chain.execution ? 'execution' : 'node'
}

/**
 * Returns the variable that makes native packages load their builds for glibc. In an Alpine image, such as geth's, they
 * would look for musl.
 */
export const libcEnvironment = ({ chain }: ProgramSpec) => chain.execution && { LIBC: 'glibc' }
