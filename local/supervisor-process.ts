// Runs a supervisor in a process and a session of its own, so that no signal to its owner keeps it from ending the nodes. The
// channel between the two closes when the owner ends, however it does, and the supervisor then stops the testnet.
import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, openSync, rmSync } from 'node:fs'
import { resolve } from 'node:path'
import { nodeEnvironment } from '../testnet/program.ts'
import { LocalError } from './errors.ts'
import { tailLog } from './log-file.ts'
import type { TestnetRecord } from './record.ts'
import { removalOptions, supervisorLog, testnetFolder } from './state-folder.ts'
import { type EndCause, supervise } from './supervise.ts'

/**
 * What happens to a testnet when its owner, the process that started it, ends. detached: it runs on. foreground: it stops and keeps its
 * data. temporary: it is deleted. private: the same, and it has a state root of its own, so that its name cannot collide with another.
 */
export type Lifetime = 'detached' | 'foreground' | 'temporary' | 'private'

interface Assignment {
  readonly root: string
  readonly name: string
  readonly readyTimeoutMs: number
  readonly needsAllNodes: boolean
  readonly lifetime: Lifetime
}

/** `detach` makes the testnet outlive its owner. `kill` ends the nodes without waiting for a clean end. */
type OwnerOrder = 'detach' | 'kill'

type SupervisorReport =
  | { readonly kind: 'change' | 'ready'; readonly record: TestnetRecord }
  | { readonly kind: 'warning'; readonly message: string }
  | { readonly kind: 'ended'; readonly cause: EndCause }
  | ({ readonly kind: 'failed' } & Pick<LocalError, 'code' | 'message' | 'fix' | 'detail'>)

/** The owner's end. */
export class SupervisorProcess {
  readonly #child: ChildProcess
  /** Resolves when the nodes are ready. It stays pending if the supervisor ends first. */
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
    child.on('message', (report: SupervisorReport) => {
      if (report.kind === 'failed') end = new LocalError(report.code, report.message, report.fix, report.detail)
      else if (report.kind === 'ended') end = report.cause
      else if (report.kind === 'warning') warn(report.message)
      else if (report.kind === 'ready') ready.resolve(report.record)
      else onChange(report.record)
    })
    const gone = (how: string): LocalError =>
      new LocalError('supervisor-gone', `the supervisor ${how}`, 'run it again', tailLog(supervisorLog(folder), 10))
    this.#child = child
    this.ready = ready.promise
    this.ended = new Promise(done => {
      child.on('error', error => child.pid === undefined && done(gone(`could not be started: ${error.message}`)))
      // `close` instead of `exit`, because a last message may arrive after `exit`.
      child.once('close', (code, signal) => done(end ?? gone(`ended with ${signal ?? `exit code ${code}`}`)))
    })
  }

  /** Asks the supervisor to stop the testnet, and kills the supervisor if it does not end in time. */
  stop(withinMs: number): void {
    this.#child.kill('SIGTERM')
    setTimeout(() => this.#child.kill('SIGKILL'), withinMs).unref()
  }

  order(order: OwnerOrder): void {
    // It fails only when the supervisor has ended.
    this.#child.send(order, () => {})
    if (order === 'detach') for (const handle of [this.#child, this.#child.channel]) handle?.unref()
  }
}

/** The supervisor's end: supervises the testnet of the argument, and resolves with the exit code. It never throws. */
export async function serveOwner(
  argument: string,
  signals: { readonly stop: AbortSignal; readonly force: AbortSignal },
): Promise<number> {
  let { lifetime, ...assignment } = JSON.parse(argument) as Assignment
  const [abandoned, killed] = [new AbortController(), new AbortController()]
  const onOwnerGone = (): void => void (lifetime !== 'detached' && abandoned.abort())
  process.on('disconnect', onOwnerGone).on('message', (order: OwnerOrder) => {
    if (order === 'detach') lifetime = 'detached'
    else killed.abort()
  })
  if (!process.connected) onOwnerGone()
  const report = (message: SupervisorReport) => new Promise(sent => process.send!(message, undefined, undefined, sent))
  let isReady = false
  const last = await supervise({
    ...assignment,
    stop: AbortSignal.any([signals.stop, abandoned.signal]),
    force: AbortSignal.any([signals.force, killed.signal]),
    isUnwanted: () => abandoned.signal.aborted && lifetime !== 'foreground',
    onChange: record => (!isReady || lifetime === 'foreground') && report({ kind: 'change', record }),
    onReady: record => {
      isReady = true
      void report({ kind: 'ready', record })
    },
    warn: message => {
      console.error(message)
      void report({ kind: 'warning', message })
    },
  }).then((cause): SupervisorReport => ({ kind: 'ended', cause }), failureReport)
  if (abandoned.signal.aborted && lifetime === 'private') rmSync(assignment.root, removalOptions)
  if (last.kind === 'failed') console.error(last.message)
  await report(last)
  if (process.connected) process.disconnect?.()
  return last.kind === 'failed' ? 1 : 0
}

function failureReport(error: Error): SupervisorReport {
  const { code, message, fix, detail } =
    error instanceof LocalError ? error : new LocalError('supervisor-gone', String(error.stack ?? error), 'report it')
  return { kind: 'failed', code, message, fix, detail }
}
