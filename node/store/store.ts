// What a node keeps on disk: every block that it has, the index of the main chain, a snapshot to restart from, and the
// few values that must survive a crash, above all the last vote. Each data directory is one LevelDB.
// The first letter of a key says what it holds: `b` a header, `t` a body, `x` a block by height, `m` the main chain by
// height, `i` the block of a transaction, `g` a merge set, `r` what a merging block executed, `e` evidence, `s` a slot,
// and `q` the number of the last batch (seal.ts).

import { access, readdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { required } from '../../foundation/required.ts'
import { fromHex, toHex } from '../chain/hex.ts'
import type { Hash } from '../chain/types.ts'
import { Seal, type StoreOperation } from './seal.ts'
import { damagedStore, StoreError, storeErrorOf } from './store-error.ts'
import { addSpareNames, removeSpareNames } from './sync-directory.ts'

export interface StoredBlock {
  readonly hash: Hash
  readonly height: number
  /** The signed header, encoded with SSZ. */
  readonly header: Uint8Array
  /** The signed transactions, encoded with SSZ. A light node stores no body. */
  readonly body?: Uint8Array
}

export interface MainBlock {
  readonly hash: Hash
  /** The ids of the transactions that the block executed, including those of merged blocks. */
  readonly transactions: readonly Hash[]
  /** The blocks of a DAG that this block merged (`BlockRecord.merged`). */
  readonly merged?: readonly Hash[]
}

/** The names of the single values in the store. */
export type Slot =
  | 'genesis'
  | 'snapshot'
  | 'base'
  | 'state'
  | 'state-block'
  | 'certificates'
  | 'last-vote'
  | 'joined-at'
  | 'wiped'
  | 'address-book'

/** The most equivocations that are kept, because a hostile producer can make any number. */
const MAX_STORED_EVIDENCE = 1_024

/** This file is written and removed to see whether the directory takes files. */
const PROBE_FILE = 'writable'

const heightKey = (height: number): string => height.toString(16).padStart(14, '0')

/**
 * Writes are handed to the kernel before a call resolves (LevelDB flushes its log on every write), so what was
 * stored survives `kill -9`; only a power loss could take the last writes, unless they were synced. A sync also
 * covers all earlier writes.
 */
export class Store {
  readonly #db: ClassicLevel<string, Uint8Array>
  readonly #seal: Seal
  readonly #onFailure: (error: StoreError) => void
  /** This settles when the batch in progress has been written. */
  #turn: Promise<unknown> = Promise.resolve()
  /** Operations that wait for their turn. Each caller waits for its result, so the callers' limits bound this. */
  #pending: { readonly operations: StoreOperation[]; readonly written: Promise<void>; sync: boolean } | undefined
  #base = 0
  #failure: StoreError | undefined

  private constructor(db: ClassicLevel<string, Uint8Array>, seal: Seal, onFailure: (error: StoreError) => void) {
    this.#seal = seal
    this.#db = db
    this.#onFailure = onFailure
  }

  /**
   * Opens or creates the directory for the chain `genesis`. Throws StoreError. `onFailure` is called for every later
   * failure to read or write; the store then takes no more writes.
   */
  static async open(
    directory: string,
    genesis: Hash,
    onFailure: (error: StoreError) => void = () => {},
  ): Promise<Store> {
    // These checks come before the database object exists, because it opens itself on creation.
    await refuseHeadless(directory)
    const seal = new Seal(directory)
    await seal.checkFiles().catch(error => Promise.reject(storeErrorOf(directory, error) ?? error))
    await addSpareNames(directory)
    const db = new ClassicLevel<string, Uint8Array>(directory, {
      valueEncoding: 'view',
      // The cache is small, because many nodes share one machine and the operating system has its own cache.
      cacheSize: 2 * 1024 * 1024,
      // This size is never reached, because the seal begins the next log earlier.
      writeBufferSize: 16 * 1024 * 1024,
    })
    try {
      await db.open()
    } catch (error) {
      await removeSpareNames(directory).catch(() => {})
      throw storeErrorOf(directory, error) ?? error
    }
    const store = new Store(db, seal, onFailure)
    try {
      await removeSpareNames(directory)
      const found = await store.slot('genesis')
      if (found !== undefined && toHex(found) !== genesis)
        throw new StoreError(
          'wrong-chain',
          `data directory ${directory} holds the chain ${toHex(found).slice(0, 16)}…, this node is configured for ${genesis.slice(0, 16)}…: use another directory or start the node without its data`,
        )
      await seal.checkBatches(db)
      await seal.coverTables(db)
      if (found === undefined) await store.setSlot('genesis', fromHex(genesis))
      const base = await store.slot('base')
      if (base) store.#base = Number.parseInt(toHex(base), 16)
    } catch (error) {
      await db.close()
      throw storeErrorOf(directory, error) ?? error
    }
    return store
  }

  damaged(detail: string): StoreError {
    return damagedStore(this.#db.location, detail)
  }

  /** Makes the StoreError for stored bytes that could not be decoded. Another build may have written them. */
  unreadable(error: unknown): StoreError {
    const { location } = this.#db
    const message = `data directory ${location} has a chain that this build cannot read (${(error as Error).message}): run the build that wrote it, or start the node without its data`
    return storeErrorOf(location, error) ?? new StoreError('unreadable', message, { cause: error })
  }

  /** The first failure to read or write. */
  get failure(): StoreError | undefined {
    return this.#failure
  }

  /** Throws StoreError when the directory takes no new files: LevelDB itself notices only when it needs one. */
  async checkWritable(): Promise<void> {
    await this.#guard(async () => {
      await probeDirectory(this.#db.location)
      await access(join(this.#db.location, 'CURRENT'))
    })
  }

  /** Lets the next start notice damage to the tables that exist now. */
  async sealTables(): Promise<void> {
    await this.#guard(() => this.#seal.coverTables(this.#db))
  }

  /** Keeps a block. Resolves when it would survive a crash of this process, or with `sync` a power loss. */
  async putBlock(block: StoredBlock, { sync = false } = {}): Promise<void> {
    await this.#write(
      [
        { type: 'put', key: `b:${block.hash}`, value: block.header },
        ...(block.body ? [{ type: 'put' as const, key: `t:${block.hash}`, value: block.body }] : []),
        { type: 'put', key: `x:${heightKey(block.height)}:${block.hash}`, value: new Uint8Array() },
      ],
      sync,
    )
  }

  /** Keeps headers of a snapshot. A restart ignores them until `setBase`. */
  async putHeaders(headers: readonly Pick<StoredBlock, 'hash' | 'header'>[]): Promise<void> {
    await this.#write(headers.map(({ hash, header }) => ({ type: 'put', key: `b:${hash}`, value: header })))
  }

  /** The height of the snapshot that the node started from, or 0. Up to that height it may have only headers. */
  get base(): number {
    return this.#base
  }

  /**
   * Moves the store to a snapshot, atomically, and syncs. `main` is the new main chain from height 1 to the
   * snapshot's block.
   */
  async setBase(main: readonly Hash[], snapshot: Uint8Array): Promise<void> {
    const above = Math.max(0, (await this.mainHeight()) - main.length)
    await this.#write(
      [
        ...Array.from(
          { length: above },
          (_, index): StoreOperation => ({ type: 'del', key: `m:${heightKey(main.length + 1 + index)}` }),
        ),
        ...main.map(
          (hash, index): StoreOperation => ({ type: 'put', key: `m:${heightKey(index + 1)}`, value: fromHex(hash) }),
        ),
        { type: 'put', key: 's:snapshot', value: snapshot },
        { type: 'put', key: 's:base', value: fromHex(heightKey(main.length)) },
      ],
      true,
    )
    this.#base = main.length
  }

  /** Takes back a block that turned out to be invalid. */
  async removeBlock(hash: Hash, height: number): Promise<void> {
    await this.#write([
      { type: 'del', key: `b:${hash}` },
      { type: 'del', key: `t:${hash}` },
      { type: 'del', key: `x:${heightKey(height)}:${hash}` },
    ])
  }

  async header(hash: Hash): Promise<Uint8Array | undefined> {
    return await this.#get(`b:${hash}`)
  }

  async body(hash: Hash): Promise<Uint8Array | undefined> {
    return await this.#get(`t:${hash}`)
  }

  /**
   * Makes `blocks`, at heights `fromHeight` and up, the end of the main chain, and remembers where their transactions
   * are. Heights up to `oldHeight` that are no longer reached are forgotten.
   */
  async setMain(fromHeight: number, blocks: readonly MainBlock[], oldHeight: number): Promise<void> {
    const operations: StoreOperation[] = []
    for (const [index, { hash, transactions, merged = [] }] of blocks.entries()) {
      const value = fromHex(hash)
      if (merged.length > 0) {
        operations.push({ type: 'put', key: `g:${hash}`, value: fromHex(merged.join('')) })
        operations.push({ type: 'put', key: `r:${hash}`, value: fromHex(transactions.join('')) })
      }
      operations.push({ type: 'put', key: `m:${heightKey(fromHeight + index)}`, value })
      for (const id of transactions) operations.push({ type: 'put', key: `i:${id}`, value })
    }
    for (let height = fromHeight + blocks.length; height <= oldHeight; height++)
      operations.push({ type: 'del', key: `m:${heightKey(height)}` })
    await this.#write(operations)
  }

  /** Returns the blocks that a present or former main-chain block merged. */
  async mergedBy(block: Hash): Promise<Hash[]> {
    return (await this.#hashes(`g:${block}`)) ?? []
  }

  /** Returns the ids of the transactions that such a block executed, in order; undefined when it merged nothing. */
  async executedBy(block: Hash): Promise<Hash[] | undefined> {
    return await this.#hashes(`r:${block}`)
  }

  async #hashes(key: string): Promise<Hash[] | undefined> {
    const value = await this.#get(key)
    return value && (toHex(value).match(/.{64}/g) ?? [])
  }

  /**
   * Returns the block that last executed a transaction on the main chain, in its own body or in a merged block. That
   * block may have left the main chain since.
   */
  async blockOf(transaction: Hash): Promise<Hash | undefined> {
    const value = await this.#get(`i:${transaction}`)
    return value && toHex(value)
  }

  /** Returns the hash of the main-chain block at a height. */
  async mainAt(height: number): Promise<Hash | undefined> {
    const value = await this.#get(`m:${heightKey(height)}`)
    return value && toHex(value)
  }

  /** Returns the greatest height of the main chain, or 0 if it is empty. */
  async mainHeight(): Promise<number> {
    const [last] = await this.#guard(() => this.#db.keys({ gte: 'm:', lt: 'm:~', reverse: true, limit: 1 }).all())
    return last === undefined ? 0 : Number.parseInt(last.slice('m:'.length), 16)
  }

  /** Returns the hashes of at most `limit` main-chain blocks, from the height `from` up. */
  async mainRange(from: number, limit: number): Promise<Hash[]> {
    const range = { gte: `m:${heightKey(from)}`, lt: `m:${heightKey(from + limit)}` }
    const values = await this.#guard(() => this.#db.values(range).all())
    return values.map(toHex)
  }

  /** Yields all stored blocks above a height, including those of forks, the lowest first. */
  async *blocksAbove(height: number): AsyncGenerator<{ hash: Hash; height: number }> {
    for await (const key of this.#db.keys({ gte: `x:${heightKey(height + 1)}`, lt: 'x:~' })) {
      const [, hex = '', hash = ''] = key.split(':')
      yield { hash, height: Number.parseInt(hex, 16) }
    }
  }

  /** Keeps proof of an equivocation under a name of its own; beyond MAX_STORED_EVIDENCE nothing is added. */
  async putEvidence(name: string, value: Uint8Array): Promise<void> {
    if ((await this.evidence()).length < MAX_STORED_EVIDENCE)
      await this.#write([{ type: 'put', key: `e:${name}`, value }])
  }

  /** Returns everything that `putEvidence` has kept, in the order of the names. */
  async evidence(): Promise<Uint8Array[]> {
    const values = await this.#guard(() => this.#db.values({ gte: 'e:', lt: 'e:~', limit: MAX_STORED_EVIDENCE }).all())
    return values.map(plainBytes)
  }

  /** Returns the bytes on disk by kind. The latest writes are not included yet. */
  async sizes(): Promise<Record<'headers' | 'bodies' | 'index' | 'state' | 'evidence', number>> {
    const sizeOf = async (...prefixes: string[]) => {
      const sizes = await Promise.all(prefixes.map(prefix => this.#db.approximateSize(`${prefix}:`, `${prefix}:~`)))
      return sizes.reduce((sum, size) => sum + size, 0)
    }
    const [headers, bodies, index, state, evidence] = await Promise.all([
      sizeOf('b'),
      sizeOf('t'),
      sizeOf('x', 'm', 'i', 'g', 'r'),
      sizeOf('s'),
      sizeOf('e'),
    ])
    return { headers, bodies, index, state, evidence }
  }

  /** Reads one of the store's single values, which are called slots. */
  async slot(name: Slot): Promise<Uint8Array | undefined> {
    return await this.#get(`s:${name}`)
  }

  /** Writes one value. With `sync` it resolves when the value would survive a power loss. */
  async setSlot(name: Slot, value: Uint8Array, { sync = false } = {}): Promise<void> {
    await this.#write([{ type: 'put', key: `s:${name}`, value }], sync)
  }

  /** Syncs the last vote, and keeps a copy that outlasts the deletion of a damaged chain. */
  async saveVote(vote: Uint8Array): Promise<void> {
    await this.setSlot('last-vote', vote, { sync: true })
    await this.#guard(() => this.#seal.copyVote(vote))
  }

  /** Returns the copy of `saveVote`. It may be older than the last vote, or missing. */
  async copiedVote(): Promise<Uint8Array | undefined> {
    return await this.#guard(() => this.#seal.copiedVote())
  }

  /** Writes several values atomically. */
  async setSlots(values: Partial<Record<Slot, Uint8Array>>): Promise<void> {
    await this.#write(
      Object.entries(values).map(([name, value]) => ({ type: 'put', key: `s:${name}`, value: value as Uint8Array })),
    )
  }

  /** Closes the store after the pending writes. */
  async close(): Promise<void> {
    await this.#pending?.written.catch(() => undefined)
    await this.#turn
    await this.#db.close()
  }

  /** Joins writes of the same moment into one batch, in their order. For LevelDB, a call costs more than its bytes. */
  #write(operations: StoreOperation[], sync = false): Promise<void> {
    this.#pending ??= { operations: [], written: this.#turn.then(() => this.#flush()), sync }
    this.#pending.sync ||= sync
    for (const operation of operations) this.#pending.operations.push(operation)
    return this.#pending.written
  }

  async #flush(): Promise<void> {
    const { operations, written, sync } = required(this.#pending, 'the pending batch')
    this.#pending = undefined
    this.#turn = written.catch(() => undefined)
    // After a write that failed halfway, LevelDB would append records that it cannot find again.
    if (this.#failure) throw this.#failure
    await this.#guard(() => this.#seal.write(this.#db, operations, sync))
  }

  async #get(key: string): Promise<Uint8Array | undefined> {
    const value = await this.#guard(() => this.#db.get(key))
    return value && plainBytes(value)
  }

  /**
   * Runs a disk operation. If the data directory is at fault for an error, it marks the store as failed, calls
   * `onFailure`, and throws a StoreError.
   */
  async #guard<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work()
    } catch (error) {
      const failure = storeErrorOf(this.#db.location, error)
      if (failure === undefined) throw error
      this.#failure ??= failure
      this.#onFailure(failure)
      throw failure
    }
  }
}

/** Converts a Buffer to plain bytes, because a Buffer's `slice` shares memory where decoders expect a copy. */
function plainBytes(value: Uint8Array): Uint8Array {
  return new Uint8Array(value.buffer, value.byteOffset, value.length)
}

/** Rejects with StoreError when the directory takes no new files. */
export async function probeDirectory(directory: string): Promise<void> {
  const probe = join(directory, PROBE_FILE)
  try {
    await writeFile(probe, 'yes')
    await rm(probe, { force: true })
  } catch (error) {
    throw storeErrorOf(directory, error) ?? error
  }
}

/** Refuses a store without the file CURRENT. LevelDB would take the directory for a new one, and delete its tables. */
async function refuseHeadless(directory: string): Promise<void> {
  const names = await readdir(directory).catch((): string[] => [])
  if (names.some(name => /^\d+\.(ldb|log)$/.test(name)) && !names.includes('CURRENT'))
    throw damagedStore(directory, 'its file CURRENT is missing')
}
