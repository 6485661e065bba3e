// Checks for `trellis check` whether this machine can run testnets. Each check gives a row of the output: `ok`,
// `missing` for a failure, or `without` for a limitation.
import { accessSync, constants, existsSync, statfsSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { dirname } from 'node:path'
import { planAddresses } from '../../local/start/addresses.ts'
import { nodeProgram } from '../../local/start/program.ts'
import { usedHosts } from '../../local/start/provision.ts'
import { rootOfStateFolders } from '../../local/state/state-folder.ts'
import { type CheckRow, missing, ok, without } from './row.ts'

const GIB = 1024 ** 3
/** A node needs this much memory: the figure in docs/reference/benchmark-results.md, plus room for sync and load. */
const BYTES_PER_NODE = 100_000_000
/** The smallest useful testnet has this many nodes. */
const MIN_NODES = 5
const MIN_CORES = 2
/** The logs of a small testnet need at most this much disk space. */
const MIN_DISK_BYTES = GIB
/** The check looks for free addresses and ports for this many nodes. */
const ADDRESSES = 250

export interface MachineFacts {
  /** This is the version of Node.js, such as `26.10.0`. */
  readonly node: string
  readonly cores: number
  /** A new process may use this much memory, within the limits of a container. */
  readonly freeBytes: number
  readonly diskBytes: number
  readonly folder: string
  /** Says why the state folder cannot be written. It is undefined if it can. */
  readonly folderProblem: string | undefined
  /** This is the number of nodes for which addresses and ports are free, or the reason why they are not. */
  readonly addresses: number | string
  /** Says why the node program cannot be found. It is undefined if it can. */
  readonly programProblem: string | undefined
}

export async function machineFacts(env: NodeJS.ProcessEnv): Promise<MachineFacts> {
  const folder = rootOfStateFolders(env)
  const existing = nearestExisting(folder)
  const names = Array.from({ length: ADDRESSES }, (_, index) => `node-${index}`)
  return {
    node: process.versions.node,
    cores: availableParallelism(),
    freeBytes: process.availableMemory(),
    diskBytes: freeDiskBytes(existing),
    folder,
    folderProblem: problemOf(() => accessSync(existing, constants.W_OK)),
    addresses: await planAddresses(names, folder, usedHosts(folder, '')).then(
      found => found.size,
      error => (error as Error).message,
    ),
    programProblem: problemOf(() => nodeProgram(env)),
  }
}

/** Turns the facts into the rows of `trellis check`. */
export function machineRows(facts: MachineFacts): CheckRow[] {
  const { node, cores, freeBytes, diskBytes, folder, folderProblem, addresses, programProblem } = facts
  const nodes = Math.floor(freeBytes / BYTES_PER_NODE)
  const memory = `${gib(freeBytes)} GiB free, enough for about ${nodes} nodes`
  return [
    ok('node', `Trellis runs on Node ${node}`),
    programProblem === undefined
      ? ok('program', 'the node program is installed')
      : missing('program', programProblem, 'run `node tools/setup.mjs` and `npm run build`'),
    cores >= MIN_CORES
      ? ok('cores', `${cores}`)
      : without('cores', `${cores}`, 'with more than a few nodes, blocks are late: choose a longer blockInterval'),
    nodes >= MIN_NODES
      ? ok('memory', memory)
      : missing('memory', memory, 'stop other programs, or give the machine or container more memory'),
    folderProblem === undefined
      ? ok('state folder', `${folder} can be written`)
      : missing('state folder', `${folder}: ${folderProblem}`, 'make it writable, or set TRELLIS_HOME to another one'),
    diskBytes >= MIN_DISK_BYTES
      ? ok('disk', `${gib(diskBytes)} GiB free`)
      : missing(
          'disk',
          `${gib(diskBytes)} GiB free`,
          'free some space, or set TRELLIS_HOME to a folder on another disk',
        ),
    typeof addresses === 'number'
      ? ok('addresses', `loopback addresses and ports for ${addresses} nodes are free`)
      : missing('addresses', addresses, 'stop the program that uses them'),
  ]
}

const gib = (bytes: number): string => (bytes / GIB).toFixed(1)

/** Returns the folder if it exists, and otherwise its nearest parent that does. */
function nearestExisting(folder: string): string {
  let at = folder
  while (!existsSync(at) && dirname(at) !== at) at = dirname(at)
  return at
}

function freeDiskBytes(folder: string): number {
  try {
    const { bavail, bsize } = statfsSync(folder)
    return bavail * bsize
  } catch {
    return 0
  }
}

function problemOf(attempt: () => unknown): string | undefined {
  try {
    attempt()
    return undefined
  } catch (error) {
    return (error as Error).message
  }
}
