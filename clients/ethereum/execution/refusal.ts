// Keeps the first block that an execution client refused although another client had built it. The reason stays on disk
// until a wipe, so that neither a restart nor a reorg hides that clients disagree.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

export class KeptRefusal {
  readonly #file: string
  #reason: string | undefined

  constructor(folder: string) {
    this.#file = join(folder, 'refused-block.txt')
    if (existsSync(this.#file)) this.#reason = readFileSync(this.#file, 'utf8')
  }

  get reason(): string | undefined {
    return this.#reason && `${this.#reason} (reported until a restart with --wipe)`
  }

  keep(reason: string): void {
    if (this.#reason !== undefined) return
    this.#reason = reason
    writeFileSync(this.#file, reason)
  }

  clear(): void {
    this.#reason = undefined
    rmSync(this.#file, { force: true })
  }
}
