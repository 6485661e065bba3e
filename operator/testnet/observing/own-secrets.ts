// The Secrets of one testnet, as this process knows them. The operator may not get, list or watch Secrets, because
// roles cannot limit that to its own. It learns them from the answers to its writes, which the chart's admission policy
// does limit (ADR 31).
import { environmentSecret, GROUP_LABEL } from '../../build/names.ts'
import { ApiError, isNotFound, isRefusal } from '../../runtime/api-error.ts'
import { type KubeObject, type ObjectName, resources } from '../../runtime/resource.ts'
import type { Writer } from '../../runtime/writer.ts'

/** A Secret that somebody has edited or deleted is restored after this time. Each check is one request. */
const RECHECK_MS = 120_000
/** The end of the message with which the chart's policy refuses a request for an object of somebody else. */
const NOT_OURS = 'is not an object of Trellis'

export class OwnSecrets {
  /** `secret` is undefined while a write may or may not have created it. Times are monotonic. */
  readonly #known = new Map<string, { readonly secret: KubeObject | undefined; readonly at: number }>()
  #searchedAt = Number.NEGATIVE_INFINITY

  list(): KubeObject[] {
    return [...this.#known.values()].flatMap(({ secret }) => secret ?? [])
  }

  /** Notes a write whose outcome is not known yet, so that the next `refresh` reads the Secret. */
  doubt(name: string): void {
    this.#known.set(name, { secret: this.#known.get(name)?.secret, at: Number.NEGATIVE_INFINITY })
  }

  /** Records the present state of a Secret. `secret` is undefined if it does not exist. */
  saw(name: string, secret: KubeObject | undefined): void {
    if (secret) this.#known.set(name, { secret, at: performance.now() })
    else this.#known.delete(name)
  }

  /**
   * Reads the Secrets that are due. `likely` returns the names of those that may exist although this process has not
   * seen them. `read` resolves with undefined unless the Secret belongs to the testnet.
   */
  async refresh(
    likely: () => readonly string[],
    read: (name: string) => Promise<KubeObject | undefined>,
    recheckMs = RECHECK_MS,
  ): Promise<void> {
    if (performance.now() - this.#searchedAt >= recheckMs) {
      for (const name of likely()) if (!this.#known.has(name)) this.doubt(name)
      this.#searchedAt = performance.now()
    }
    for (const [name, { at }] of [...this.#known])
      if (performance.now() - at >= recheckMs) this.saw(name, await read(name))
  }
}

/**
 * Returns the names of the Secrets that may exist, judging by the stored ConfigMaps and Services. A Secret is created
 * after those objects, and removed before them.
 */
export const secretsBeside = (testnet: string, stored: ReadonlyMap<string, KubeObject>): string[] =>
  [...stored].flatMap(([key, { metadata }]) => {
    if (key.startsWith(`${resources.configMaps.plural}/`)) return metadata.name
    const group = key.startsWith(`${resources.services.plural}/`) ? metadata.labels?.[GROUP_LABEL] : undefined
    return group === undefined ? [] : environmentSecret(testnet, group)
  })

/**
 * Reads a Secret by the dry run of an empty patch. If the Secret is not Trellis' own, it returns only the name. It
 * returns undefined if there is no such Secret, and after any other refusal, which the next write then reports.
 */
export async function readSecret(
  writer: Writer,
  { namespace = '', name }: ObjectName,
  signal: AbortSignal,
): Promise<KubeObject | undefined> {
  try {
    return await writer.tryEmptyPatch(resources.secrets, { namespace, name }, signal)
  } catch (error) {
    if (error instanceof ApiError && error.message.endsWith(NOT_OURS)) return { metadata: { namespace, name } }
    if (isNotFound(error) || isRefusal(error)) return undefined
    throw error
  }
}
