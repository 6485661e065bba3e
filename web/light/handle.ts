// The page's end of the worker that runs the light node.
import type { LookupItem } from '../model/lookup.ts'
import { PendingCalls } from '../pending-calls.ts'
import type { FromLightNode, LightState, ToLightNode } from './messages.ts'

export class LightHandle {
  readonly #worker: Worker
  readonly #calls = new PendingCalls<LookupItem | undefined>()
  readonly #onState: (state: LightState) => void
  #isRunning = false

  constructor(token: string, onState: (state: LightState) => void) {
    this.#onState = onState
    this.#worker = new Worker('/light.js', { type: 'module', name: token })
    this.#worker.onerror = ({ message }) => this.stop(message ?? 'its program could not be loaded')
    this.#worker.onmessage = ({ data }: MessageEvent<FromLightNode>) => {
      if (data.kind === 'proved') return this.#calls.take(data.id)?.resolve(data.item)
      if (data.kind === 'stopped') return this.stop(data.reason)
      this.#isRunning = true
      onState(data)
    }
  }

  send(message: ToLightNode): void {
    this.#worker.postMessage(message)
  }

  /** Undefined without a proof. Rejects when the light node stops meanwhile. */
  async prove(query: string | number): Promise<LookupItem | undefined> {
    return this.#isRunning ? await this.#calls.add(id => this.send({ kind: 'prove', id, query })) : undefined
  }

  stop(reason: string): void {
    this.#isRunning = false
    this.#worker.terminate()
    this.#calls.rejectAll(new Error(reason))
    this.#onState({ kind: 'stopped', reason })
  }
}
