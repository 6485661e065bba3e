// Remembers that a node was removed from a validator set whose members cannot return under their old identity
// (`validators.rejoinArgs`).

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'

/** This file has the time until which a wipe keeps nothing. */
const ANNOUNCED = 'wipes-all-until'
/** This file exists once the node has lost its old identity. */
const REPLACED = 'replaced-member'

export class ReplacedMember {
  readonly #folder: string

  constructor(dataDir: string) {
    this.#folder = join(dataDir, HOST_FOLDER)
  }

  /** Makes the next wipe delete the files of `keep` too, if it comes within this time. */
  announce(withinMs: number): void {
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 })
    writeFileSync(join(this.#folder, ANNOUNCED), String(Date.now() + withinMs))
  }

  get isAnnounced(): boolean {
    const file = join(this.#folder, ANNOUNCED)
    return existsSync(file) && Number(readFileSync(file, 'utf8')) > Date.now()
  }

  /** Notes that the announced wipe is done. */
  complete(): void {
    writeFileSync(join(this.#folder, REPLACED), '')
    rmSync(join(this.#folder, ANNOUNCED))
  }

  get isReplaced(): boolean {
    return existsSync(join(this.#folder, REPLACED))
  }
}
