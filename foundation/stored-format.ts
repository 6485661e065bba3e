// The one way in which stored data names its version, and in which a later release opens it (ADR 9).

import { CannotRunError } from './cannot-run-error.ts'
import { BUILD_ID, RELEASE_VERSION } from './programs/build-id.ts'

/** The program that wrote some data. One that runs from its sources knows neither its release nor its build. */
interface Writer {
  readonly release?: string | undefined
  readonly build?: string | undefined
}

/** The two fields that all stored data has beside its own. */
interface StoredHeader {
  readonly version: number
  readonly writtenBy: Writer
}

/** Data as it was stored. Its types are those of the release that wrote it, so the type checker cannot know them. */
// biome-ignore lint/suspicious/noExplicitAny: a step reads the fields of an older release
export type StoredData = Record<string, any>

/** Returns data of the version before in the form of the step's own version. It may change its argument. */
type UpgradeStep = (data: StoredData) => StoredData

interface StoredFormatOptions {
  /** What messages call the data, such as `saved testnet`. */
  readonly name: string
  /** The oldest version, which is also that of data without one. Default: 1. */
  readonly first?: number
  /** Each step under the version that it leads to. The highest is the current version. */
  readonly steps?: Readonly<Record<number, UpgradeStep>>
}

/** Data has a version that only a later release knows. The caller must leave that data as it is. */
export class NewerFormatError extends CannotRunError {
  override readonly name = 'NewerFormatError'
}

export class StoredFormat {
  readonly name: string
  /** The version that this release writes. */
  readonly version: number
  readonly #first: number
  readonly #steps: readonly (readonly [number, UpgradeStep])[]

  constructor({ name, first = 1, steps = {} }: StoredFormatOptions) {
    this.name = name
    this.#first = first
    // An object lists its integer keys in ascending order.
    this.#steps = Object.entries(steps).map(([version, step]) => [Number(version), step])
    this.version = this.#steps.at(-1)?.[0] ?? first
  }

  /** Returns the data as it is to be stored: with the current version and this build, which replace any others. */
  stamp<Data extends object>(data: Data): StoredHeader & Data {
    const header = { version: this.version, writtenBy: { release: RELEASE_VERSION, build: BUILD_ID } }
    return { ...header, ...data, ...header }
  }

  /**
   * Returns the version of stored data. `where` names the data in a message, and is usually its path.
   * @throws NewerFormatError
   */
  versionOf(stored: unknown, where?: string): number {
    if (!isObject(stored) || !Number.isInteger(stored.version)) return this.#first
    if (stored.version <= this.version) return stored.version
    throw new NewerFormatError(
      `${where ?? `the ${this.name}`} was written by a newer Trellis${describeWriter(stored.writtenBy)}: ` +
        `its ${this.name} format has version ${stored.version}, and this Trellis${describeWriter(this.stamp({}).writtenBy)} ` +
        `reads up to version ${this.version}; upgrade Trellis to open it`,
    )
  }

  /**
   * Returns stored data in today's form, without its header. The caller then checks it with today's schema, which
   * also refuses a value that is no object. The argument may be changed.
   * @throws NewerFormatError, or an Error if the data is so damaged that a step fails
   */
  open(stored: unknown, where?: string): unknown {
    if (!isObject(stored)) return stored
    const from = this.versionOf(stored, where)
    const { version: _version, writtenBy: _writtenBy, ...data } = stored
    try {
      return this.upgrade(data, from)
    } catch (cause) {
      throw new Error(`it does not have the form of a ${this.name} of version ${from}`, { cause })
    }
  }

  /**
   * Works like `open`, for data whose type includes the header. The result has the current version, and still names the
   * build that wrote the data.
   * @throws NewerFormatError
   */
  openWithHeader(stored: unknown, where?: string): unknown {
    if (!isObject(stored)) return stored
    const writer = stored.writtenBy !== undefined && { writtenBy: stored.writtenBy }
    return { version: this.version, ...writer, ...(this.open(stored, where) as StoredData) }
  }

  /** Applies the steps after the version `from`. This is for a part of some data whose header is elsewhere. */
  upgrade(data: StoredData, from: number): StoredData {
    return this.#steps.reduce((current, [version, step]) => (version > from ? step(current) : current), data)
  }
}

const isObject = (value: unknown): value is StoredData =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Returns a text such as ` (release 0.2.0, build 1f3a)`. A file may contain anything, so only plain words are shown. */
function describeWriter(writer: unknown): string {
  const known = (['release', 'build'] as const).flatMap(field => {
    const value = isObject(writer) ? writer[field] : undefined
    return typeof value === 'string' && /^[\w.+-]{1,64}$/.test(value) ? [`${field} ${value}`] : []
  })
  return known.length > 0 ? ` (${known.join(', ')})` : ''
}
