// The program of node processes, and of sidecars where the nodes are clients of other projects: the bundle for a bundled
// command, the source for a command that runs from source. So nodes are always from the same build as the command.

import { existsSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename, join, resolve } from 'node:path'
import type { UnsupportedFaults } from '../../api/control/host-faults.ts'
import { isService } from '../../api/testnet/roles.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { runsClients } from '../../api/testnet/testnet.ts'
import { EXECUTION_SOURCE } from '../../clients/families/programs.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { type FoundTracer, findNativeTracer } from '../../foundation/programs/native-program.ts'
import { niceValue } from '../../runtime/supervisor/priority.ts'
import { usesEngine } from '../../testnet/containers/images.ts'
import { bundleOf, flagsOf, nodeFlags, type ProgramSpec } from '../../testnet/program.ts'
import { LocalError } from '../errors.ts'
import { hasNamespaces, type NodeRecord, type TestnetRecord } from '../state/record.ts'

/** The network process is idle unless its delay line has work. */
const networkFlags: readonly string[] = ['--min-semi-space-size=1', '--max-semi-space-size=4']

/** The environment of a sidecar and the network process. With a fixed threshold, malloc returns the large buffers of the start (3 MiB). */
export const sidecarEnvironment: NodeJS.ProcessEnv = { MALLOC_MMAP_THRESHOLD_: '131072' }

/** The source of each bundle. */
const sources = {
  node: 'node/main.ts',
  sidecar: 'clients/sidecar/main.ts',
  execution: EXECUTION_SOURCE,
}

/**
 * Program and first arguments of a node process, or of a sidecar. TRELLIS_NODE_PROGRAM names another script, for nodes under
 * test.
 */
export function nodeProgram(env: NodeJS.ProcessEnv, spec?: ProgramSpec, here: string = import.meta.dirname): string[] {
  const name = spec ? bundleOf(spec) : 'node'
  if (name === 'node' && env.TRELLIS_NODE_PROGRAM)
    return [process.execPath, ...nodeFlags, resolve(env.TRELLIS_NODE_PROGRAM)]
  return [process.execPath, ...flagsOf(spec), scriptOf(name, sources[name], here)]
}

let found: FoundTracer | undefined

/** Returns the native tracer (native/README.md), or why this machine has none. */
export function nativeTracer(): FoundTracer {
  found ??= findNativeTracer()
  return found
}

/** The faults that need the native tracer, if this machine has none. Before a run, each node adds what its kernel forbids. */
export function unsupportedHere(spec: Testnet['spec']): UnsupportedFaults {
  // Containers get the tracer of their engine's platform.
  if (usesEngine(spec) || spec.compose) return {}
  const tracer = nativeTracer()
  const problem = 'problem' in tracer ? tracer.problem : undefined
  return { disk: problem, powerLoss: problem, ...(runsClients(spec) && { clock: problem }) }
}

/** Tells whether the process of the sidecars runs this node. An execution client belongs to a built-in node instead. */
export const hasSidecar = ({ testnet }: TestnetRecord, node: NodeRecord): boolean =>
  node.address.client !== undefined && (isService(node) || bundleOf((testnet as Testnet).spec) === 'sidecar')

/** Returns the nice value of the nodes' processes. */
export const niceOf = (record: TestnetRecord): number =>
  hasNamespaces(record) ? niceValue(record.nodes.length, availableParallelism()) : 0

/** Program and arguments of the network process of a testnet with namespaces. */
export const networkProgram = (): string[] => [
  process.execPath,
  ...networkFlags,
  scriptOf('network', 'local/network/main.ts', import.meta.dirname),
]

function scriptOf(bundle: string, source: string, here: string): string {
  const script = basename(here) === 'dist' ? join(here, `${bundle}.js`) : join(packageFolder(here), source)
  if (!existsSync(script)) throw new LocalError('node-failed', `${script} is missing`, 'run `npm run build`')
  return script
}
