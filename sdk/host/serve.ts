// Runs in the host process of the library. It receives the RPC calls of the user's test process, which is its parent,
// and passes them to a `LibraryHost`.

import { connectRpc } from '../../foundation/rpc/connection.ts'
import { InterruptedError } from '../errors.ts'
import { describeFailure } from '../failure.ts'
import { removeLeftovers } from '../leftovers.ts'
import { TrellisError } from '../library/error.ts'
import type { HostRpc, LibraryRpc } from '../library/protocol.ts'
import { recordChannel } from '../library/record-channel.ts'
import { LibraryHost } from './host.ts'

/** Serves calls until the parent disconnects. It then aborts the open calls, stops the testnet and exits. */
export function serveParent(): void {
  const host = new LibraryHost(text => library.notify('warn', text))
  // The library prints nothing, so only the next command warns of a leftover that stays.
  const cleanedUp = removeLeftovers()
  const calls = new Map<number, { readonly abort: AbortController; readonly done: Promise<unknown> }>()
  const reason = new InterruptedError('the testnet was stopped during the call', 'await the call before you stop it')

  let stopping: Promise<void> | undefined
  const stop = (): Promise<void> => {
    for (const { abort } of calls.values()) abort.abort(reason)
    stopping ??= Promise.allSettled(calls.values().map(({ done }) => done)).then(() => host.stop())
    return stopping
  }
  // The answers of the aborted calls are sent first.
  const exit = (): void => void stop().finally(() => setImmediate(process.exit))
  const served: HostRpc = {
    perform(id, method, request) {
      if (method === 'stop') return stop().catch(throwExplained)
      const abort = new AbortController()
      const done: Promise<unknown> = cleanedUp.then<unknown>(() => host[method](request as never, abort.signal))
      calls.set(id, { abort, done })
      return done.catch(error => throwExplained(abort.signal.aborted ? reason : error)).finally(() => calls.delete(id))
    },
    abort: id => calls.get(id)?.abort.abort(reason),
  }
  const library = connectRpc<LibraryRpc>(recordChannel(process), served)
  void library.closed.then(exit)
  process.stderr.on('error', () => {})
  // `trellis chaos abort` sends SIGTERM to the process that runs the experiment.
  process.on('SIGTERM', () => host.abortExperiments() || exit())
}

function throwExplained(error: unknown): never {
  const { code, problems, detail } = describeFailure(error)
  throw new TrellisError(code, [...problems, ...detail.map(line => `    ${line}`)].join('\n'))
}
