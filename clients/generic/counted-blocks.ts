// Stores the blocks of a beacon chain, whose API has no heights, with the heights that the sidecar has counted for
// them. They are kept in a file with one block per line, because counting them again after a restart would take one
// request for each block. The height of a block never changes, so the file stays true whatever the client does.
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { dropOldest } from '../../foundation/bounded-map.ts'

/** This many blocks are kept, and at most as many are counted at once. It is a week of slots of 12 s. */
export const MAX_COUNTED_BLOCKS = 50_000

/** A line that a crash cut off does not match. */
const LINE = /^(\d+) (\d+) (\d+) ([0-9a-f]{64}) ([0-9a-f]{64})$/gm
const lineOf = ({ height, slot, proposer, hash, parent }: CountedBlock): string =>
  `\n${height} ${slot} ${proposer} ${hash} ${parent}`

export interface CountedBlock {
  readonly height: number
  readonly slot: number
  /** The index of the validator that proposed the block. */
  readonly proposer: number
  readonly hash: string
  readonly parent: string
}

export class CountedBlocks {
  readonly #file: string
  readonly #blocks = new Map<string, CountedBlock>()
  #lines = 0

  constructor(folder: string) {
    this.#file = join(folder, 'counted-blocks.txt')
    const text = existsSync(this.#file) ? readFileSync(this.#file, 'utf8') : ''
    for (const [, height, slot, proposer, hash, parent] of text.matchAll(LINE))
      if (hash && parent)
        this.#keep({ height: Number(height), slot: Number(slot), proposer: Number(proposer), hash, parent })
  }

  get(hash: string): CountedBlock | undefined {
    return this.#blocks.get(hash)
  }

  /**
   * Stores a block and returns it.
   * @throws the system's error if the file cannot be written
   */
  add(block: CountedBlock): CountedBlock {
    appendFileSync(this.#file, lineOf(block))
    this.#keep(block)
    if (this.#lines < 2 * MAX_COUNTED_BLOCKS) return block
    writeFileSync(this.#file, Array.from(this.#blocks.values(), lineOf).join(''))
    this.#lines = this.#blocks.size
    return block
  }

  #keep(block: CountedBlock): void {
    this.#blocks.set(block.hash, block)
    dropOldest(this.#blocks, MAX_COUNTED_BLOCKS)
    this.#lines++
  }
}
