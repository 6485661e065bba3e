// The state of local testnets: one folder for each, with these files.
//   <root>/<testnet>/testnet.json       the record (record.ts), 0600: it holds the seed of the keys
//   <root>/<testnet>/control.json       address and token of the testnet supervisor's control endpoint, 0600
//   <root>/<testnet>/experiment.json    which process runs an experiment on it, while one does
//   <root>/<testnet>/runs.jsonl         where each experiment has its journal and its verdict (runs.ts)
//   <root>/<testnet>/run-times          when each experiment began and ended, one a line
//   <root>/<testnet>/prometheus-targets.json  addresses of its metrics, for Prometheus (targets-file.ts)
//   <root>/<testnet>/supervisor.log     output of the testnet supervisor
//   <root>/<testnet>/unused             exists until a node is ready for the first time
//   <root>/<testnet>/nodes/<node>/      config.json, data/, node.log; with namespaces netns (network/)
//   <root>/<testnet>/engine/            what containers need besides their volumes to go on (containers/kept-data.ts)
//   <root>/.runs/<run>/                 what a run has left, which outlives its testnet (sdk/run-folder/)
//   <root>/.failures/<run>.tgz          the data of the nodes at a failure (sdk/run-folder/failure-data.ts)
import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { fromSystemError, LocalError } from '../errors.ts'

/** More folders than this are ignored. */
const MAX_TESTNETS = 1_024
/** Removals are retried, because a process that is just ending may still write a file. */
export const removalOptions = { recursive: true, force: true, maxRetries: 3, retryDelay: 50 } as const
/** Larger state files are refused. */
const MAX_STATE_FILE_BYTES = 64 * 1024 * 1024

/** Returns the state root: TRELLIS_HOME, or else XDG_STATE_HOME/trellis, or else ~/.local/state/trellis. */
export function rootOfStateFolders(env: NodeJS.ProcessEnv): string {
  if (env.TRELLIS_HOME) return resolve(env.TRELLIS_HOME)
  if (env.XDG_STATE_HOME) return join(resolve(env.XDG_STATE_HOME), 'trellis')
  return join(homedir(), '.local', 'state', 'trellis')
}

export const testnetFolder = (root: string, testnet: string): string => join(root, testnet)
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
export const nodeFolder = (folder: string, node: string): string => join(folder, 'nodes', node)
export const nodeConfigFile = (folder: string, node: string): string => join(nodeFolder(folder, node), 'config.json')
export const nodeDataFolder = (folder: string, node: string): string => join(nodeFolder(folder, node), 'data')
export const nodeLogFile = (folder: string, node: string): string => join(nodeFolder(folder, node), 'node.log')

const unusedFile = (folder: string): string => join(folder, 'unused')

/** Creates the folder, which atomically claims the name; false when it existed. Throws LocalError. */
export function claimFolder(root: string, testnet: string): boolean {
  const folder = testnetFolder(root, testnet)
  makeRoot(root)
  try {
    mkdirSync(folder, { mode: 0o700 })
    writeFileSync(unusedFile(folder), '')
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') {
      if (statSync(folder, { throwIfNoEntry: false })?.isDirectory()) return false
      throw new LocalError('unreadable-state', `${folder} is there but is not a folder`, 'move it away')
    }
    throw fromSystemError(error, folder)
  }
}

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

/** Returns the sorted names of the testnets' folders, or none if the root does not exist. */
export function listFolders(root: string): string[] {
  try {
    return readdirSync(root, { withFileTypes: true })
      .filter(entry => entry.isDirectory() && !entry.name.startsWith('.'))
      .map(entry => entry.name)
      .sort()
      .slice(0, MAX_TESTNETS)
  } catch {
    return []
  }
}

/** Marks that the folder has a chain, so that only delete-testnet.ts may remove it. */
export function keepFromNowOn(folder: string): void {
  try {
    rmSync(unusedFile(folder), { force: true })
  } catch {
    // If the file cannot be removed, the folder cannot be removed either.
  }
}

export const isUnused = (folder: string): boolean => existsSync(unusedFile(folder))

/**
 * Removes the folder of a testnet in which no node was ever ready. Returns false, and removes nothing, if it may
 * contain a chain.
 */
export function discardUnused(folder: string): boolean {
  if (!isUnused(folder)) return false
  rmSync(folder, removalOptions)
  return true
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
