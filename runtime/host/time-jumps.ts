// Applies the testnet's time jumps to a node. A *jump* moves the clocks of all nodes ahead for good (ADR 19). The node
// supervisor stores the jumps in a file, because it also runs while the node is down. The node reads the file before it
// starts anything, and then twice a second.

import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { HOST_FOLDER, PORTABLE_HOST_FILES } from '../../api/configs/host-folder.ts'
import {
  aheadMsAt,
  type ChainTime,
  mergeJumps,
  type TimeJump,
  type TimeJumps,
  timeJumpsSchema,
} from '../../api/control/time-jumps.ts'
import { tryParseJson } from '../../foundation/json/json.ts'

/** The runner announces a jump three such intervals before it is due. */
const READ_EVERY_MS = 500

const fileIn = (dataDir: string): string => join(dataDir, HOST_FOLDER, PORTABLE_HOST_FILES.timeJumps)

/** Returns the jumps in a file; none if it is missing or invalid. @throws the system's error */
export function readJumps(file: string): TimeJump[] {
  if (!statSync(file, { throwIfNoEntry: false })) return []
  return timeJumpsSchema.safeParse(tryParseJson(readFileSync(file, 'utf8'))).data ?? []
}

/** Adds jumps to those that the node with this data folder knows. @throws the system's error */
export function storeJumps(dataDir: string, jumps: TimeJumps): void {
  if (!jumps?.length) return
  const file = fileIn(dataDir)
  const known = readJumps(file)
  const all = mergeJumps(known, jumps)
  if (all.length === known.length) return
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
  writeFileSync(`${file}.new`, JSON.stringify(all), { flush: true })
  renameSync(`${file}.new`, file)
}

/** The clocks of a client's processes. */
export interface MovableClocks {
  /** Rejects with the reason. */
  moveAhead(aheadMs: number): Promise<void>
  /** Resolves with whether every process has the time. */
  haveMoved(): Promise<boolean>
}

/** Reads the stored jumps, and moves the node's clocks ahead when each one is due. */
export class JumpFollower implements ChainTime {
  jumps: readonly TimeJump[] = []
  confirmedMs = 0
  onJump = (): void => {}
  readonly #file: string
  readonly #clocks: MovableClocks | undefined
  /** The sum of the jumps that are due. */
  #dueMs = 0
  /** The part of `#dueMs` that the clocks have been given. */
  #movedMs = 0
  #timer: NodeJS.Timeout | undefined
  #started: Promise<void> | undefined
  #isStopped = false

  /** The built-in node adds the jumps to its own clock, so it passes no `clocks` unless it runs a client. */
  constructor(dataDir: string, clocks?: MovableClocks) {
    this.#file = fileIn(dataDir)
    this.#clocks = clocks
  }

  start(): Promise<void> {
    this.#started ??= this.#applyDueJumps().then(() => this.#schedule())
    return this.#started
  }

  stop(): void {
    this.#isStopped = true
    clearTimeout(this.#timer)
  }

  #schedule(): void {
    if (this.#isStopped) return
    const next = this.jumps.find(({ at }) => aheadMsAt(this.jumps, at) > this.#dueMs)
    const waitMs = Math.min(READ_EVERY_MS, (next?.at ?? Infinity) - Date.now())
    // After an error the next step tries again. Until one succeeds `confirmedMs` stays behind, so no run can pass.
    const step = (): Promise<void> => this.#applyDueJumps().catch(() => {})
    this.#timer = setTimeout(() => void step().then(() => this.#schedule()), Math.max(1, waitMs)).unref()
  }

  /** Reads the file, moves the clocks by the jumps that are due, and raises `confirmedMs` once all have moved. */
  async #applyDueJumps(): Promise<void> {
    this.jumps = mergeJumps(this.jumps, this.#read())
    const aheadMs = aheadMsAt(this.jumps, Date.now())
    if (aheadMs > this.#dueMs) {
      this.#dueMs = aheadMs
      this.onJump()
    }
    if (aheadMs > this.#movedMs) {
      await this.#clocks?.moveAhead(aheadMs)
      this.#movedMs = aheadMs
    }
    if (this.confirmedMs < aheadMs && (!this.#clocks || (await this.#clocks.haveMoved()))) this.confirmedMs = aheadMs
  }

  /** Throws only at the first reading. Later, an error must not delay a jump that is already known. */
  #read(): TimeJumps {
    try {
      return readJumps(this.#file)
    } catch (error) {
      if (!this.#started) throw error
      return undefined
    }
  }
}
