// Starts and calls the *host*, a child process that does the library's work (ADR 2). The host stops its testnet when
// the user's process ends, even if that is killed.

import { type ChildProcess, fork } from 'node:child_process'
import type { Socket } from 'node:net'
import { join } from 'node:path'
import { connectRpc, type RpcConnection } from '../../foundation/rpc/connection.ts'
import { printable } from '../../foundation/text/printable.ts'
import { TrellisError } from './error.ts'
import type { HostCalls, HostRpc, LibraryRpc } from './protocol.ts'
import { recordChannel } from './record-channel.ts'

/** If the host crashes, the error shows this much of the end of its stderr. */
const MAX_STDERR_CHARS = 4_096
/** package.json, bin/trellis, tools/setup.mjs and action.yml require the same version. */
const MIN_NODE_MAJOR = 26

export class HostProcess {
  readonly #child: ChildProcess
  readonly #rpc: RpcConnection<HostRpc>
  #lastId = 0
  #pending = 0
  #stderr = ''
  #closing: Promise<void> | undefined

  /** By default, a warning of the host becomes a warning of this process. */
  constructor(warn: LibraryRpc['warn'] = text => process.emitWarning(printable(text), 'TrellisWarning')) {
    refuseOldNode()
    // The test runner's loaders and coverage settings must not reach the nodes.
    const env = { ...process.env, NODE_OPTIONS: '', NODE_V8_COVERAGE: '' }
    // The host gets its own session, so that it survives a signal to the tests' process group and can clean up.
    this.#child = fork(hostScript(), [], {
      // With this flag, which bin/trellis also sets, the host spends less time collecting garbage while it loads.
      execArgv: ['--min-semi-space-size=16'],
      env,
      detached: true,
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    })
    const stderr = this.#child.stderr as Socket
    stderr.setEncoding('utf8').on('data', text => {
      this.#stderr = (this.#stderr + text).slice(-MAX_STDERR_CHARS)
    })
    stderr.unref()
    const ended = new Promise<Error>(resolve => {
      this.#child.on('error', error => resolve(this.#endError(`cannot run: ${error.message}`)))
      this.#child.on('exit', (code, signal) => resolve(this.#endError(`ended with ${signal ?? `exit code ${code}`}`)))
    })
    this.#rpc = connectRpc(recordChannel(this.#child, ended), { warn } satisfies LibraryRpc, {
      errors: { TrellisError },
    })
  }

  /** Sends a call and returns its result. An aborted call rejects only after the host has undone it. */
  async call<Method extends keyof HostCalls>(
    method: Method,
    request: Parameters<HostCalls[Method]>[0],
    signal?: AbortSignal,
  ): Promise<ReturnType<HostCalls[Method]>> {
    signal?.throwIfAborted()
    if (this.#closing) throw new TrellisError('interrupted', 'the testnet was stopped; start another')
    const id = ++this.#lastId
    const abort = (): void => this.#rpc.notify('abort', id)
    signal?.addEventListener('abort', abort)
    this.#countPending(1)
    try {
      return (await this.#rpc.call.perform(id, method, request)) as ReturnType<HostCalls[Method]>
    } finally {
      signal?.removeEventListener('abort', abort)
      this.#countPending(-1)
      signal?.throwIfAborted()
    }
  }

  /** Ends the host, after it has stopped its testnet. */
  close(): Promise<void> {
    this.#closing ??= this.call('stop', null).finally(() => this.#child.connected && this.#child.disconnect())
    return this.#closing
  }

  /** Counts the pending calls, so that an idle host does not keep this process alive. */
  #countPending(change: number): void {
    this.#pending += change
    for (const handle of [this.#child, this.#child.channel]) handle?.[this.#pending > 0 ? 'ref' : 'unref']()
  }

  #endError(how: string): TrellisError {
    const message = `the process of Trellis ${how}; \`trellis status\` shows whether its testnet still runs`
    return new TrellisError('internal', `${message}\n${this.#stderr}`.trim())
  }
}

/** Runs `work` with a new host. When it fails, the host is closed, and the error of `work` is thrown. */
export async function openHost<T>(work: (host: HostProcess) => Promise<T>): Promise<T> {
  const host = new HostProcess()
  try {
    return await work(host)
  } catch (error) {
    await host.close().catch(() => {})
    throw error
  }
}

/** Runs `work` with a new host, and closes it in any case. */
export const withHost = <T>(work: (host: HostProcess) => Promise<T>): Promise<T> =>
  openHost(async host => {
    const result = await work(host)
    await host.close()
    return result
  })

const hostScript = (): string =>
  join(import.meta.dirname, import.meta.filename.endsWith('.ts') ? '../../dist' : '.', 'trellis-host.js')

/** npm only warns about `engines`, and on an older Node the host would crash with an error that names no cause. */
function refuseOldNode(): void {
  if (Number.parseInt(process.versions.node, 10) >= MIN_NODE_MAJOR) return
  const problem = `Trellis needs Node ${MIN_NODE_MAJOR} or newer, but this is ${process.version}`
  throw new TrellisError('refused', `${problem}; install it from https://nodejs.org`)
}
