// Finds the programs that a testnet on this machine runs: the built-in node, the sidecar, the network process and the
// tracer. A bundled `trellis` uses the bundles, and one that runs from source uses the sources. So all of them come
// from the same build.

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

/** The network process gets a small heap, because it is idle unless its delay line has work. */
const networkFlags: readonly string[] = ['--min-semi-space-size=1', '--max-semi-space-size=4']

/**
 * The environment of a sidecar and the network process. With a fixed threshold, malloc returns the large buffers of the
 * start (3 MiB).
 */
export const sidecarEnvironment: NodeJS.ProcessEnv = { MALLOC_MMAP_THRESHOLD_: '131072' }

/** The source of each bundle. */
const sources = {
  node: 'node/main.ts',
  sidecar: 'clients/sidecar/main.ts',
  execution: EXECUTION_SOURCE,
}

/**
 * Returns the program and the first arguments of a built-in node or a sidecar. TRELLIS_NODE_PROGRAM may name another
 * script for the built-in node, to test a changed one.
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

/**
 * Returns the faults that are unsupported because this machine has no tracer. Before a run, each node adds the faults
 * that its kernel forbids.
 */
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

/** Returns the program and the arguments of the network process. */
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
