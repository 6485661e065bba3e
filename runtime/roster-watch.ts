// Watches the *roster*, which is the list of the testnet's nodes and links in a node's configuration. So the links to
// the new nodes of a growing testnet apply without a restart. All other changes of the configuration are ignored.
import { stat } from 'node:fs/promises'
import type { z } from 'zod'
import type { Roster } from '../api/configs/node-config.ts'
import { parseLayers, readLayers } from './config.ts'
import type { Log } from './observe/log.ts'

/** A cluster takes a minute to bring a changed file to its pods anyway. */
const POLL_EVERY_MS = 10_000

export interface RosterWatchOptions<R extends Roster> {
  /** The files of the configuration, in their order. */
  readonly files: readonly string[]
  /** What to read of the configuration. */
  readonly schema: z.ZodType<R>
  /** The roster with which the node has started. */
  readonly current: Roster
  readonly everyMs?: number | undefined
  readonly onChange: (roster: R) => void
  /** Gets one warning for files that cannot be read or used; the last roster stays in force. */
  readonly log: Log
}

export class RosterWatch<R extends Roster> {
  readonly #options: RosterWatchOptions<R>
  #current: string
  /** Signature of the files at the last attempt to read them, successful or not. */
  #seen = ''
  #timer: NodeJS.Timeout | undefined

  constructor(options: RosterWatchOptions<R>) {
    this.#options = options
    this.#current = JSON.stringify(options.schema.parse(options.current))
  }

  start(): void {
    this.#timer = setTimeout(
      () => void this.#poll().finally(() => this.#timer && this.start()),
      this.#options.everyMs ?? POLL_EVERY_MS,
    )
    this.#timer.unref()
  }

  stop(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
  }

  async #poll(): Promise<void> {
    const { files, schema, onChange, log } = this.#options
    try {
      const signature = (await Promise.all(files.map(signatureOf))).join('\n')
      if (signature === this.#seen) return
      this.#seen = signature
      const roster = parseLayers(schema, await readLayers(files))
      const text = JSON.stringify(roster)
      if (text === this.#current) return
      this.#current = text
      onChange(roster)
    } catch (error) {
      log.warn('the changed roster cannot be read', { error: (error as Error).message })
    }
  }
}

/**
 * Returns a text that changes when the file does. A missing file has a signature too, so that the error is logged only
 * once.
 */
async function signatureOf(file: string): Promise<string> {
  const found = await stat(file).catch(() => undefined)
  return found ? `${found.ino} ${found.size} ${found.mtimeMs}` : 'none'
}
