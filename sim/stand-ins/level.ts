// In the place of classic-level: what node/store uses of it, in memory. Data stay after the process that wrote them.
import { join } from 'node:path'
import { runMap } from '../run-map.ts'
import { rm, writeFile } from './files.ts'

interface Range {
  readonly gte: string
  readonly lt: string
  readonly reverse?: boolean
  readonly limit?: number
}
type Operation =
  | { readonly type: 'put'; readonly key: string; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: string }

interface Data {
  readonly values: Map<string, Uint8Array>
  /** Keys in order, by their first letter; absent after a change. */
  readonly sorted: Map<string, string[]>
}
const byLocation = runMap<string, Data>()

export class ClassicLevel {
  readonly location: string
  readonly #data: Data

  constructor(location: string) {
    this.location = location
    this.#data = byLocation.get(location) ?? { values: new Map(), sorted: new Map() }
    byLocation.set(location, this.#data)
  }

  static async destroy(location: string): Promise<void> {
    byLocation.delete(location)
    await rm(location)
  }

  async open(): Promise<void> {
    await writeFile(join(this.location, 'CURRENT'), '')
  }

  async close(): Promise<void> {}

  async get(key: string): Promise<Uint8Array | undefined> {
    return this.#data.values.get(key)
  }

  async batch(operations: readonly Operation[]): Promise<void> {
    const { values, sorted } = this.#data
    for (const operation of operations) {
      const { key } = operation
      if (operation.type === 'put' && values.has(key)) values.set(key, operation.value.slice())
      else {
        if (operation.type === 'put') values.set(key, operation.value.slice())
        else values.delete(key)
        sorted.delete(key[0]!)
      }
    }
  }

  keys(range: Range): { all(): Promise<string[]>; [Symbol.asyncIterator](): AsyncIterator<string> } {
    const keys = this.#keysIn(range)
    return {
      all: async () => keys,
      async *[Symbol.asyncIterator]() {
        yield* keys
      },
    }
  }

  values(range: Range): { all(): Promise<Uint8Array[]> } {
    const values = this.#keysIn(range).map(key => this.#data.values.get(key)!)
    return { all: async () => values }
  }

  async approximateSize(): Promise<number> {
    return 0
  }

  #keysIn({ gte, lt, reverse = false, limit = Number.POSITIVE_INFINITY }: Range): string[] {
    const { values, sorted } = this.#data
    const first = gte[0]!
    const all = sorted.get(first) ?? [...values.keys()].filter(key => key[0] === first).sort()
    sorted.set(first, all)
    const keys = all.filter(key => key >= gte && key < lt)
    return (reverse ? keys.reverse() : keys).slice(0, limit)
  }
}
