// Decides who may read and write the store of results, in which runs keep their reports (ADR 30). A writer needs a
// token that the API server confirms. A reader needs the key that the store publishes in a ConfigMap of the namespace.
// So the namespace's own access rules decide both.

import { randomBytes } from 'node:crypto'
import { isSameSecret } from '../../foundation/secrets/same-secret.ts'
import { ownerLabels } from '../build/names.ts'
import type { Api } from '../runtime/api.ts'
import { resources } from '../runtime/resource.ts'
import { reviewToken } from '../runtime/token-review.ts'
import { Writer } from '../runtime/writer.ts'
import { RESULTS_ACCESS_OBJECT, resultAudience } from './protocol.ts'

export class ResultAccess {
  readonly #api: Api
  readonly #service: string
  readonly #signal: AbortSignal
  /** The present key of each namespace with results, and the one before it, which a reader may still be using. */
  readonly #keys = new Map<string, string[]>()

  /** `service` is the store's Service, as `NAMESPACE/NAME`. */
  constructor(api: Api, service: string, signal: AbortSignal) {
    this.#api = api
    this.#service = service
    this.#signal = signal
  }

  mayRead(namespace: string, key: string): boolean {
    return this.#keys.get(namespace)?.some(known => isSameSecret(known, key)) === true
  }

  /**
   * Resolves with whether the token was made for this result, for an account of this namespace.
   * @throws ApiError, ConnectionError
   */
  async mayWrite(namespace: string, id: string, token: string): Promise<boolean> {
    const owner = await reviewToken(this.#api, token, resultAudience(id), this.#signal)
    return owner?.account?.namespace === namespace
  }

  /** Gives these namespaces new keys, and revokes the keys of all other namespaces. */
  rotateKeys(namespaces: readonly string[]): void {
    const before = new Map(this.#keys)
    this.#keys.clear()
    for (const namespace of namespaces)
      this.#keys.set(namespace, [newKey(), ...(before.get(namespace) ?? [])].slice(0, 2))
  }

  /** Writes the present key into the namespace. @throws ApiError (404 when the namespace is gone), ConnectionError */
  async publishKey(namespace: string): Promise<void> {
    const [key = ''] = this.#keys.getOrInsertComputed(namespace, () => [newKey()])
    // The store has the operator's account, which the chart's policy allows to change only objects with these labels.
    const metadata = { namespace, name: RESULTS_ACCESS_OBJECT, labels: ownerLabels }
    await new Writer(this.#api, { check: () => this.#signal }, 'trellis-results').apply(
      resources.configMaps,
      { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { service: this.#service, key } },
      this.#signal,
    )
  }
}

const newKey = (): string => randomBytes(32).toString('hex')
