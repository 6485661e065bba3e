// A file of records that only grows, with one JSON value on each line.
import { closeSync, fsyncSync, ftruncateSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'

/** Every method throws when the disk fails. The node then exits, and `open` removes what it wrote in part. */
export class Log<Entry> {
  readonly #file: string
  #descriptor = -1

  constructor(file: string) {
    this.#file = file
  }

  /** Returns the complete records. It syncs them, because the process that wrote them may have ended before its sync. */
  open(): Entry[] {
    this.#descriptor = openSync(this.#file, 'a')
    const bytes = readFileSync(this.#file)
    const end = bytes.lastIndexOf('\n') + 1
    if (end < bytes.length) ftruncateSync(this.#descriptor, end)
    this.sync()
    const folder = openSync('.', 'r')
    fsyncSync(folder)
    closeSync(folder)
    const lines = bytes.toString('utf8', 0, end).split('\n').slice(0, -1)
    return lines.map(line => JSON.parse(line))
  }

  append(entries: readonly Entry[]): void {
    writeFileSync(this.#descriptor, entries.map(entry => `${JSON.stringify(entry)}\n`).join(''))
  }

  sync(): void {
    fsyncSync(this.#descriptor)
  }

  clear(): void {
    closeSync(this.#descriptor)
    rmSync(this.#file)
    this.open()
  }
}
