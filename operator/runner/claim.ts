// Decides which runner may act. Two runners can be alive at once, because a replaced one may not know it yet, for
// example when its machine cannot reach the API server.
// The journal's ConfigMap names the runner that holds the run, and a later runner takes it over. Every write is
// conditional on the version that was read last. So a replaced runner fails to store its journal, and then ends.

import type { Api } from '../runtime/api.ts'
import { ifFound, isConflict } from '../runtime/api-error.ts'
import { type ConfigMap, type ObjectName, resources } from '../runtime/resource.ts'
import type { Intent, Writer } from '../runtime/writer.ts'

/** This annotation has the name of the runner that holds the run. */
const HOLDER_ANNOTATION = 'trellis.dev/held-by'
/** A write that conflicts with other writers is tried this many times. */
const MAX_TRIES = 8

/** Another runner has taken over the run: this one must not change anything any more. */
export class SupersededError extends Error {
  override readonly name = 'SupersededError'
}

export interface ClaimOptions {
  readonly api: Api
  readonly writer: Writer
  /** The name of the ConfigMap. */
  readonly name: ObjectName
  /** The uid of the experiment. A ConfigMap left over from a deleted experiment of the same name is overwritten. */
  readonly owner: string
  /** The unique name of this runner. */
  readonly holder: string
  /** The object without its data and its holder. */
  readonly object: Intent<ConfigMap>
}

export class RunnerClaim {
  readonly #options: ClaimOptions
  #data: ConfigMap['binaryData']
  #version: string | undefined

  constructor(options: ClaimOptions) {
    this.#options = options
  }

  /** Takes the run over and resolves with the stored data. @throws ApiError, ConnectionError */
  async take(signal: AbortSignal): Promise<ConfigMap['binaryData']> {
    for (let tries = 1; ; tries++) {
      this.#remember(await this.#read(signal))
      try {
        await this.#put(signal)
        return this.#data
      } catch (error) {
        if (!isConflict(error) || tries === MAX_TRIES) throw error
      }
    }
  }

  /** Stores the data. @throws SupersededError if another runner has taken over, ApiError, ConnectionError */
  async write(data: NonNullable<ConfigMap['binaryData']>, signal: AbortSignal): Promise<void> {
    for (let tries = 1; ; tries++) {
      this.#data = data
      try {
        return await this.#put(signal)
      } catch (error) {
        if (!isConflict(error) || tries === MAX_TRIES) throw error
        // If this runner still holds the run, another program has changed a label, or the answer to an earlier write
        // was lost.
        this.#version = await this.#check(signal)
      }
    }
  }

  /**
   * Checks that this runner still holds the run. Returns the stored version, or undefined if the ConfigMap was deleted.
   * @throws SupersededError, ApiError, ConnectionError
   */
  async #check(signal: AbortSignal): Promise<string | undefined> {
    const found = await this.#read(signal)
    const holder = found?.metadata.annotations?.[HOLDER_ANNOTATION]
    if (found && holder !== this.#options.holder) throw new SupersededError(`${holder} has taken over the run`)
    return found?.metadata.resourceVersion
  }

  async #read(signal: AbortSignal): Promise<ConfigMap | undefined> {
    const { api, name } = this.#options
    return await ifFound(api.get(resources.configMaps, name, signal))
  }

  /** Writes the ConfigMap with this runner as its holder. It fails with a conflict if the known version is outdated. */
  async #put(signal: AbortSignal): Promise<void> {
    const { writer, object, holder } = this.#options
    const { metadata } = object
    const annotations = { ...metadata.annotations, [HOLDER_ANNOTATION]: holder }
    const data = this.#data && { binaryData: this.#data }
    const version = this.#version
    // Two runners may both find no ConfigMap and create it. The first learns from its next write that it was replaced.
    const known = version && { resourceVersion: version }
    const intent = { ...object, ...data, metadata: { ...metadata, annotations, ...known } }
    this.#remember(await writer.apply(resources.configMaps, intent, signal))
  }

  #remember(map: ConfigMap | undefined): void {
    this.#data = map && dataOwnedBy(this.#options.owner, map)
    this.#version = map?.metadata.resourceVersion
  }
}

/** Returns the data of a ConfigMap, unless it is left over from another experiment with the same name. */
export const dataOwnedBy = (owner: string | undefined, { metadata, binaryData }: ConfigMap): ConfigMap['binaryData'] =>
  metadata.ownerReferences?.some(({ uid }) => uid === owner) ? binaryData : undefined
