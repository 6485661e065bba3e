// The state of local testnets: one folder for each, with these files.
//   <root>/<testnet>/.trellis-testnet   the mark, which proves that the folder is Trellis' own (own-folder.ts)
//   <root>/<testnet>/testnet.json       the record (record.ts), 0600: it holds the seed of the keys
//   <root>/<testnet>/control.json       address and token of the testnet supervisor's control endpoint, 0600
//   <root>/<testnet>/experiment.json    which process runs an experiment on it, while one does
//   <root>/<testnet>/runs.jsonl         where each experiment has its journal and its verdict (runs.ts)
//   <root>/<testnet>/run-times          when each experiment began and ended, one a line
//   <root>/<testnet>/prometheus-targets.json  addresses of its metrics, for Prometheus (targets-file.ts)
//   <root>/<testnet>/supervisor.log     output of the testnet supervisor
//   <root>/<testnet>/unused             exists until a node is ready for the first time, or restored data were checked
//   <root>/<testnet>/nodes/<node>/      config.json, data/, node.log; with namespaces netns (network/)
//   <root>/<testnet>/engine/            what containers need besides their volumes to go on (containers/kept-data.ts)
//   <root>/.trellis-note-*              what a process must remove again (ledger.ts)
//   <root>/.runs/<run>/                 what a run has left, which outlives its testnet (sdk/run-folder/)
//   <root>/.failures/<run>.tgz          the data of the nodes at a failure (sdk/run-folder/failure-data.ts)
import { randomBytes } from 'node:crypto'
import { mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { fromSystemError, LocalError } from '../errors.ts'

/** Removals are retried, because a process that is just ending may still write a file. */
export const removalOptions = { recursive: true, force: true, maxRetries: 3, retryDelay: 50 } as const
/** Larger state files are refused. */
export const MAX_STATE_FILE_BYTES = 64 * 1024 * 1024

/** Returns the state root: TRELLIS_HOME, or else XDG_STATE_HOME/trellis, or else ~/.local/state/trellis. */
export function rootOfStateFolders(env: NodeJS.ProcessEnv): string {
  if (env.TRELLIS_HOME) return resolve(env.TRELLIS_HOME)
  if (env.XDG_STATE_HOME) return join(resolve(env.XDG_STATE_HOME), 'trellis')
  return join(homedir(), '.local', 'state', 'trellis')
}

export const testnetFolder = (root: string, testnet: string): string => join(root, testnet)
export const addressLock = (root: string): string => join(root, '.addresses.lock')
export const markFile = (folder: string): string => join(folder, '.trellis-testnet')
export const unusedFile = (folder: string): string => join(folder, 'unused')
export const recordFile = (folder: string): string => join(folder, 'testnet.json')
export const controlFile = (folder: string): string => join(folder, 'control.json')
/** The secrets of a Compose project, which runs and dumps remove from the logs. */
export const projectSecretsFile = (folder: string): string => join(folder, 'secrets.json')
export const experimentFile = (folder: string): string => join(folder, 'experiment.json')
export const runListFile = (folder: string): string => join(folder, 'runs.jsonl')
export const runTimesFile = (folder: string): string => join(folder, 'run-times')
export const targetsFile = (folder: string): string => join(folder, 'prometheus-targets.json')
export const supervisorLog = (folder: string): string => join(folder, 'supervisor.log')
export const engineFolder = (folder: string): string => join(folder, 'engine')
export const nodesFolder = (folder: string): string => join(folder, 'nodes')
export const nodeFolder = (folder: string, node: string): string => join(nodesFolder(folder), node)
export const nodeConfigFile = (folder: string, node: string): string => join(nodeFolder(folder, node), 'config.json')
export const nodeDataFolder = (folder: string, node: string): string => join(nodeFolder(folder, node), 'data')
export const nodeLogFile = (folder: string, node: string): string => join(nodeFolder(folder, node), 'node.log')

/** All that Trellis puts directly into a testnet's folder. `down` takes whatever is missing here for the user's. */
const ownEntries: ReadonlySet<string> = new Set([
  ...[markFile, unusedFile, recordFile, controlFile, projectSecretsFile, experimentFile].map(path => path('')),
  ...[runListFile, runTimesFile, targetsFile, supervisorLog, engineFolder, nodesFolder].map(path => path('')),
  'experiment.log',
  'hub.netns',
  'observers.json',
  'project.json',
  'restoring',
  'saving',
])
/** The names of temporary entries, such as the drafts of `writeFileWhole` and those of temporary.ts. */
const TEMPORARY_ENTRY =
  /(\.json|\.trellis-testnet)\.\d+\.[0-9a-f]{8}$|^experiment\.json\.\d+(\.old)?$|(\.trellis|^trellis-\w+)-[0-9a-f]{12}$|^added-[A-Za-z0-9]{6}$/

/** Returns whether an entry of a testnet's folder is Trellis' own. */
export const isOwnEntry = (name: string): boolean => ownEntries.has(name) || TEMPORARY_ENTRY.test(name)

/**
 * Creates the state root unless it exists.
 * @throws LocalError
 */
export function makeRoot(root: string): void {
  try {
    mkdirSync(root, { recursive: true, mode: 0o700 })
  } catch (error) {
    throw fromSystemError(error, root)
  }
}

/** Writes atomically, so that readers get the old or the new text, with mode 0600. Throws LocalError. */
export function writeFileWhole(path: string, text: string): void {
  const temporary = `${path}.${process.pid}.${randomBytes(4).toString('hex')}`
  try {
    writeFileSync(temporary, text, { mode: 0o600 })
    renameSync(temporary, path)
  } catch (error) {
    rmSync(temporary, { force: true })
    throw fromSystemError(error, path)
  }
}

/**
 * Returns the parsed JSON of a state file, or undefined if there is none.
 * @throws LocalError if it cannot be read.
 */
export function readJson(path: string): unknown {
  const stat = statSync(path, { throwIfNoEntry: false })
  if (stat === undefined) return undefined
  const fix = 'delete that file: `trellis up FILE` writes it again and keeps the data of the nodes'
  if (stat.size > MAX_STATE_FILE_BYTES) throw new LocalError('unreadable-state', `${path} is too large`, fix)
  try {
    return JSON.parse(readFileSync(path, 'utf8'))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw new LocalError('unreadable-state', `${path} cannot be read: ${(error as Error).message}`, fix)
  }
}

/** Returns whether two paths lead to one folder. @throws the system's error if one is missing */
export function isSameFolder(one: string, other: string): boolean {
  const here = statSync(one)
  const there = statSync(other)
  return here.dev === there.dev && here.ino === there.ino
}
