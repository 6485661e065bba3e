// The route at which a runner asks for the threads of a client. It may end the client, so it is served only behind
// a token.
import { EventEmitter } from 'node:events'
import { finished } from 'node:stream/promises'
import { json, Router } from 'express'
import { THREADS_ROUTE } from '../../../api/observing/thread-dump.ts'
import type { DumpedClient } from './dump.ts'

export class ThreadsRoute {
  /** This resolves when the requests that may end the client have their answers. */
  #answered: Promise<unknown> | undefined
  readonly #output = new EventEmitter<{ line: [string] }>()

  /** Takes each line of the client's output. */
  readLine(line: string): void {
    this.#output.emit('line', line)
  }

  /** Calls `reportEnd` once no answer is due, because the report of the client's end closes the node's connections. */
  afterAnswer(reportEnd: () => void): void {
    if (this.#answered) void this.#answered.then(reportEnd)
    else reportEnd()
  }

  router(describe: () => Omit<DumpedClient, 'output'>): Router {
    return Router().post(THREADS_ROUTE, json(), async ({ body }, response) => {
      const mayEnd = body?.mayEnd === true
      if (mayEnd) this.#answered = Promise.allSettled([this.#answered, finished(response)])
      const { dumpThreads } = await import('./dump.ts')
      response.type('text').end(await dumpThreads({ ...describe(), output: this.#output }, { mayEnd }))
    })
  }
}
