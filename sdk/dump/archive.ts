// Collects the files of an archive in a temporary folder, then packs them as one .tar.gz. Every file is redacted and its size
// bounded.
import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { stringify } from 'yaml'
import { Redactor } from '../../foundation/redaction.ts'
import { fromSystemError } from '../../local/errors.ts'
import { MAX_DUMPED_LOG_BYTES, MAX_DUMPED_NODES, MAX_FILE_BYTES, MAX_NOTES, MAX_TOTAL_BYTES } from './limits.ts'

/** Something that the archive lacks, or holds only in part. */
export interface Gap {
  readonly what: string
  readonly why: string
}

export interface PackedArchive {
  readonly file: string
  readonly bytes: number
  readonly files: number
}

export class Archive {
  readonly redactor = new Redactor()
  readonly missing: Gap[] = []
  readonly cut: Gap[] = []
  readonly #staging: string
  readonly #top: string
  readonly #files: { readonly path: string; readonly bytes: number }[] = []
  #bytes = 0

  /** `top`: the folder that the archive unpacks to. */
  constructor(top: string) {
    // Readable by this user alone.
    this.#staging = mkdtempSync(join(tmpdir(), 'trellis-dump-'))
    this.#top = top
  }

  /** Objects as YAML, anything else as JSON. */
  value(path: string, value: unknown): void {
    const redacted = this.redactor.value(value)
    this.#write(
      path,
      path.endsWith('.yaml') ? stringify(redacted) : `${JSON.stringify(redacted, null, 2)}\n`,
      MAX_FILE_BYTES,
    )
  }

  text(path: string, text: string): void {
    this.#write(path, this.redactor.text(text), MAX_FILE_BYTES)
  }

  /** Keeps the end of a log; `whole` is its size in bytes when `text` is already only a part. */
  log(path: string, text: string, whole = Buffer.byteLength(text)): void {
    const bytes = Buffer.from(text)
    const kept = bytes.length <= MAX_DUMPED_LOG_BYTES ? bytes : bytes.subarray(bytes.length - MAX_DUMPED_LOG_BYTES)
    if (kept.length < whole) this.#note(this.cut, path, `the last ${kept.length} of ${whole} bytes are kept`)
    this.#write(path, this.redactor.text(kept.toString('utf8')), MAX_DUMPED_LOG_BYTES * 2)
  }

  lacks(what: string, error: unknown): void {
    const why = error instanceof Error ? error.message : String(error)
    this.#note(this.missing, what, this.redactor.text(why).slice(0, 1_000))
  }

  leftOut(what: string, why: string): void {
    this.#note(this.cut, what, why)
  }

  /** Writes `file`, readable by this user alone. @throws LocalError */
  async finish(file: string, facts: Readonly<Record<string, unknown>>): Promise<PackedArchive> {
    const limits = {
      fileBytes: MAX_FILE_BYTES,
      logBytes: MAX_DUMPED_LOG_BYTES,
      totalBytes: MAX_TOTAL_BYTES,
      nodes: MAX_DUMPED_NODES,
    }
    const { missing, cut } = this
    const contents = { ...facts, files: this.#files, missing, cut, limits }
    this.#put('manifest.json', `${JSON.stringify(contents, null, 2)}\n`)
    this.#put('README.txt', readme(facts, missing, cut))
    try {
      // Loaded only here: no other command writes archives.
      const { create } = await import('tar')
      const options = { cwd: this.#staging, gzip: true, portable: true, strict: true, mode: 0o600 }
      writeFileSync(file, '', { mode: 0o600, flag: 'wx' })
      await create({ ...options, file }, [this.#top])
    } catch (error) {
      throw fromSystemError(error, file)
    }
    return { file, bytes: statSync(file).size, files: this.#files.length }
  }

  /** Removes the temporary folder. */
  close(): void {
    rmSync(this.#staging, { recursive: true, force: true })
  }

  #write(path: string, text: string, limit: number): void {
    const bytes = Buffer.from(text)
    const room = Math.min(limit, MAX_TOTAL_BYTES - this.#bytes)
    if (room <= 0) {
      this.#note(this.cut, path, `the archive already holds ${MAX_TOTAL_BYTES} bytes`)
      return
    }
    if (bytes.length > room) this.#note(this.cut, path, `the first ${room} of ${bytes.length} bytes are kept`)
    const kept = bytes.subarray(0, room)
    this.#bytes += kept.length
    this.#files.push({ path, bytes: kept.length })
    this.#put(path, kept)
  }

  #put(path: string, content: string | Buffer): void {
    const target = join(this.#staging, this.#top, path)
    mkdirSync(dirname(target), { recursive: true })
    writeFileSync(target, content, { mode: 0o600 })
  }

  #note(list: Gap[], what: string, why: string): void {
    if (list.length < MAX_NOTES) list.push({ what, why })
  }
}

function readme(facts: Readonly<Record<string, unknown>>, missing: readonly Gap[], cut: readonly Gap[]): string {
  const list = (gaps: readonly Gap[]): string[] =>
    gaps.length === 0 ? ['  nothing'] : gaps.map(({ what, why }) => `  ${what}: ${why}`)
  return [
    ...Object.entries(facts).map(([name, value]) => `${name}: ${String(value)}`),
    '',
    'Keys, seeds, tokens and the values of Secrets are replaced by (redacted). A testnet started from this archive',
    'needs its seed again. manifest.json lists the files.',
    '',
    'Missing:',
    ...list(missing),
    '',
    'Cut:',
    ...list(cut),
    '',
  ].join('\n')
}
