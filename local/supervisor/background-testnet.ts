// Runs the testnet supervisor as a background process. The process that starts it is the testnet's *owner*. The testnet
// supervisor has its own session, so a signal to the owner cannot keep it from ending the nodes. The channel between
// the two closes when the owner ends in any way, and the testnet's `Lifetime` says what happens then.
import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, openSync, rmSync } from 'node:fs'
import { resolve } from 'node:path'
import { ipcChannel } from '../../foundation/rpc/channels.ts'
import { connectRpc, type RpcConnection } from '../../foundation/rpc/connection.ts'
import { nodeEnvironment } from '../../testnet/program.ts'
import { LocalError } from '../errors.ts'
import { tailLog } from '../state/log-file.ts'
import { refOf } from '../state/process-identity.ts'
import { hasNamespaces, readRecord, type TestnetRecord, writeRecord } from '../state/record.ts'
import { removalOptions, supervisorLog, testnetFolder } from '../state/state-folder.ts'
import { startGuard } from '../stop/guard.ts'
import { type EndCause, supervise } from './supervise.ts'

/**
 * What happens to a testnet when its owner ends:
 * - `detached`: it keeps running.
 * - `foreground`: it stops and keeps its data.
 * - `temporary`: it is deleted.
 * - `private`: it is deleted too. It has its own state root, so that its name cannot collide with another.
 */
export type Lifetime = 'detached' | 'foreground' | 'temporary' | 'private'

/** Returns whether a testnet is deleted when its owner ends. */
export const endsWithOwner = (lifetime: Lifetime): boolean => lifetime === 'temporary' || lifetime === 'private'

interface Assignment {
  readonly root: string
  readonly name: string
  readonly readyTimeoutMs: number
  readonly needsAllNodes: boolean
  readonly lifetime: Lifetime
}

/** `detach` makes the testnet outlive its owner. `kill` ends the nodes without waiting for a clean end. */
type OwnerOrder = 'detach' | 'kill'

type Failure = Pick<LocalError, 'code' | 'message' | 'fix' | 'detail'>

interface OwnerCalls {
  onChange(record: TestnetRecord): void
  onReady(record: TestnetRecord): void
  warn(message: string): void
  onEnd(end: { readonly cause: EndCause } | Failure): void
}

/**
 * The testnet supervisor waits only this long for the owner to confirm a report. A suspended owner reads the report
 * later.
 */
const CONFIRMS_WITHIN_MS = 1_000

/** The owner's handle of a testnet supervisor. */
export class BackgroundTestnet {
  readonly #child: ChildProcess
  readonly #rpc: RpcConnection<Record<OwnerOrder, () => void>>
  /** Resolves when the nodes are ready. It stays pending if the testnet supervisor ends first. */
  readonly ready: Promise<TestnetRecord>
  /** Resolves when the process has ended, with the cause or the error. */
  readonly ended: Promise<EndCause | LocalError>

  /** Runs the program of this process again, which must then call `serveOwner`. */
  constructor(assignment: Assignment, onChange: (record: TestnetRecord) => void, warn: (message: string) => void) {
    const folder = testnetFolder(assignment.root, assignment.name)
    const log = openSync(supervisorLog(folder), 'a', 0o600)
    const child = spawn(process.execPath, [resolve(process.argv[1] ?? ''), 'supervise', JSON.stringify(assignment)], {
      detached: true,
      cwd: folder,
      env: nodeEnvironment(process.env),
      stdio: ['ignore', log, log, 'ipc'],
    })
    closeSync(log)
    const ready = Promise.withResolvers<TestnetRecord>()
    let end: EndCause | LocalError | undefined
    const onEnd: OwnerCalls['onEnd'] = last => {
      end = 'cause' in last ? last.cause : new LocalError(last.code, last.message, last.fix, last.detail)
    }
    const gone = (how: string): LocalError =>
      new LocalError('supervisor-gone', `the supervisor ${how}`, 'run it again', tailLog(supervisorLog(folder), 10))
    this.#child = child
    this.ready = ready.promise
    this.ended = new Promise(done => {
      child.on('error', error => child.pid === undefined && done(gone(`could not be started: ${error.message}`)))
      // `close` instead of `exit`, because a last message may arrive after `exit`.
      child.once('close', (code, signal) => done(end ?? gone(`ended with ${signal ?? `exit code ${code}`}`)))
    })
    const lost = this.ended.then(() => new Error('the supervisor has ended'))
    const calls: OwnerCalls = { onChange, onReady: ready.resolve, warn, onEnd }
    this.#rpc = connectRpc(ipcChannel(child, lost), calls)
  }

  /** Asks the testnet supervisor to stop the testnet, and kills it if it does not end in time. */
  stop(withinMs: number): void {
    // The testnet may already be detached, if another testnet of its file has failed to start.
    for (const handle of [this.#child, this.#child.channel]) handle?.ref()
    this.#child.kill('SIGTERM')
    setTimeout(() => this.#child.kill('SIGKILL'), withinMs).unref()
  }

  order(order: OwnerOrder): void {
    this.#rpc.notify(order)
    if (order === 'detach') for (const handle of [this.#child, this.#child.channel]) handle?.unref()
  }
}

/**
 * The main function of the background process. It supervises the testnet that `argument` describes, and resolves with
 * the exit code. It never throws.
 */
export async function serveOwner(
  argument: string,
  signals: { readonly stop: AbortSignal; readonly force: AbortSignal },
): Promise<number> {
  let { lifetime, ...assignment } = JSON.parse(argument) as Assignment
  const folder = testnetFolder(assignment.root, assignment.name)
  const record = takeOver(folder)
  if (!record) return 1
  const endGuard = record.engine || hasNamespaces(record) ? undefined : startGuard(folder)
  const abandoned = new AbortController()
  const killed = new AbortController()
  const detach = (): void => {
    lifetime = 'detached'
  }
  const orders = { detach, kill: () => killed.abort() }
  const owner = connectRpc<OwnerCalls>(ipcChannel(process), orders, { timeoutMs: CONFIRMS_WITHIN_MS })
  void owner.closed.then(() => lifetime !== 'detached' && abandoned.abort())
  let isReady = false
  const last = await supervise({
    ...assignment,
    stop: AbortSignal.any([signals.stop, abandoned.signal]),
    force: AbortSignal.any([signals.force, killed.signal]),
    isTemporary: () => endsWithOwner(lifetime),
    isUnwanted: () => abandoned.signal.aborted && lifetime !== 'foreground',
    onChange: record => (!isReady || lifetime === 'foreground') && owner.notify('onChange', record),
    onReady: record => {
      isReady = true
      owner.notify('onReady', record)
    },
    warn: message => {
      console.error(message)
      owner.notify('warn', message)
    },
  }).then(cause => ({ cause }), failureReport)
  await endGuard?.()
  if (abandoned.signal.aborted && lifetime === 'private') rmSync(assignment.root, removalOptions)
  if ('message' in last) console.error(last.message)
  await owner.call.onEnd(last).catch(() => {})
  owner.close()
  return 'message' in last ? 1 : 0
}

/**
 * Puts this process into the record in place of its owner, and returns the record. Returns undefined if the owner was
 * killed before, because another command may then be cleaning up after it.
 */
function takeOver(folder: string): TestnetRecord | undefined {
  const record = readRecord(folder)
  if (record?.supervisor?.pid !== process.ppid) return undefined
  try {
    writeRecord(folder, { ...record, supervisor: refOf(process.pid) ?? null })
  } catch {
    // The next write fails too, and is reported to the owner.
  }
  return record
}

function failureReport(error: Error): Failure {
  const { code, message, fix, detail } =
    error instanceof LocalError ? error : new LocalError('supervisor-gone', String(error.stack ?? error), 'report it')
  return { code, message, fix, detail }
}
