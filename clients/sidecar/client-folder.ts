// Manages the folder of a client: its configuration, the files of the testnet's setup, and what a wipe deletes.

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import type { Maintenance } from '../../api/control/maintenance.ts'
import { MOVED_FILE, PREPARED_FILE, WIPE_FILE } from '../../api/control/wipe.ts'
import type { ClientStart } from '../../api/observing/observation.ts'
import { mergeLayers } from '../../api/testnet/config-layers.ts'
import { required } from '../../foundation/required.ts'
import { ConfigError } from '../../runtime/config.ts'
import { hasInitialData, restoreInitialData } from '../../runtime/host/initial-data.ts'
import { ARCHIVE_FILE, readSetupArchive, type SetupArchive } from '../setup/archive.ts'
import { ReplacedMember } from './replaced-member.ts'

/** This file keeps the changes that `restart` faults have made to the files which are written at every start. */
const CHANGES_FILE = join(HOST_FOLDER, 'changed-files.json')
/** These entries belong to Trellis, or to the file system of a volume. */
const NOT_OF_CLIENT = [WIPE_FILE, ARCHIVE_FILE, MOVED_FILE, 'lost+found']
const isOfClient = (name: string): boolean => !NOT_OF_CLIENT.includes(name) && !name.startsWith(HOST_FOLDER)

type FileChanges = NonNullable<Maintenance['files']>

export class ClientFolder {
  readonly #config: Pick<SidecarConfig, 'dataDir' | 'client' | 'dataPaths' | 'sharedPaths'>
  readonly #member: ReplacedMember

  constructor(config: Pick<SidecarConfig, 'dataDir' | 'client' | 'dataPaths' | 'sharedPaths'>) {
    this.#config = config
    this.#member = new ReplacedMember(config.dataDir)
  }

  get isPrepared(): boolean {
    return this.#has(PREPARED_FILE)
  }

  markPrepared(): void {
    this.#write(PREPARED_FILE, '')
  }

  /** Returns what data the client will find from earlier starts. */
  get content(): ClientStart['data'] {
    const { dataDir } = this.#config
    if (this.#has(WIPE_FILE)) return 'wiped'
    if (hasInitialData(this.#config)) return 'kept'
    return existsSync(dataDir) && readdirSync(dataDir).some(isOfClient) ? 'kept' : 'none'
  }

  /** Returns the paths that the next wipe keeps. */
  get keep(): string[] {
    return this.#member.isAnnounced ? [] : this.#config.client.keep
  }

  /** Returns the arguments that the client gets besides those of its command. */
  get furtherArguments(): string[] {
    return (this.#member.isReplaced && this.#config.client.validators?.rejoinArgs) || []
  }

  /** Deletes all that the client has stored, apart from `keep`, if that was requested. */
  wipeIfAsked(): void {
    const { dataDir } = this.#config
    if (!this.#has(WIPE_FILE)) return
    const { keep } = this
    deleteAllBut(dataDir, [...readdirSync(dataDir).filter(name => !isOfClient(name)), ...keep])
    restoreInitialData(this.#config, keep)
    if (this.#member.isAnnounced) this.#member.complete()
    // The request is removed last, so that the wipe is repeated after a crash in between.
    rmSync(join(dataDir, WIPE_FILE))
  }

  /**
   * Writes the configuration. A file of the setup takes the place of the preset's, and `client.files` changes either.
   * Other files of the setup are written only when they are missing, because they may hold state, such as what a
   * validator has signed.
   * @throws ConfigError for a path or a change that does not fit
   */
  async writeFiles(): Promise<void> {
    const { dataDir, client } = this.#config
    const archive = (client.setup && readSetupArchive(dataDir)) ?? []
    for (const [path, text] of Object.entries(client.files)) this.#write(path, text)
    for (const entry of archive)
      if (Object.hasOwn(client.files, entry.path) || !this.#has(entry.path)) await this.#unpack(entry)
    for (const [path, text] of Object.entries(client.initial)) if (!this.#has(path)) this.#write(path, text)
    for (const [path, text] of await this.#changedTexts(this.#lastingChanges)) this.#write(path, text)
  }

  /**
   * Changes files for good, either all of them or none. A change is repeated at later starts only for the files that
   * are written at every start, because other files may hold state.
   * @throws ConfigError if a change does not fit its file
   */
  async changeFiles(changes: FileChanges): Promise<void> {
    const lasting = this.#lastingChanges
    for (const [path, text] of await this.#changedTexts(changes)) {
      this.#write(path, text)
      if (!Object.hasOwn(this.#config.client.files, path)) continue
      const before = lasting[path] ?? {}
      const change = required(changes[path], 'the change of file', path)
      lasting[path] = typeof before === 'string' || typeof change === 'string' ? text : mergeLayers(before, change)
      this.#write(CHANGES_FILE, JSON.stringify(lasting))
    }
  }

  get #lastingChanges(): FileChanges {
    return this.#has(CHANGES_FILE) ? JSON.parse(this.#read(CHANGES_FILE)) : {}
  }

  /** Returns the text that each file has after its change, without writing it. @throws ConfigError */
  async #changedTexts(changes: FileChanges): Promise<[path: string, text: string][]> {
    if (Object.keys(changes).length === 0) return []
    const { patchFile } = await import('../presets/files.ts')
    return Object.entries(changes).map(([path, change]) => {
      try {
        return [path, typeof change === 'string' ? change : patchFile(path, this.#read(path), change)]
      } catch (error) {
        const reason = this.#has(path) ? (error as Error).message : 'the node has no such file'
        throw new ConfigError(`the fields of ${path} cannot be changed: ${reason}`, { cause: error })
      }
    })
  }

  #read(path: string): string {
    return readFileSync(join(this.#config.dataDir, path), 'utf8')
  }

  /** Writes one file or folder of the setup, with the changes that the configuration has for it. */
  async #unpack({ path, content, isProgram }: SetupArchive[number]): Promise<void> {
    if (content === undefined) return void mkdirSync(join(this.#config.dataDir, path), { recursive: true, mode: 0o700 })
    const change = this.#config.client.setup?.changes[path]
    const made = Buffer.from(content, 'base64')
    if (typeof change !== 'object') return this.#write(path, change ?? made, isProgram)
    const { patchFile } = await import('../presets/files.ts')
    try {
      this.#write(path, patchFile(path, made.toString('utf8'), change))
    } catch (error) {
      const reason = `the setup made ${path}, whose fields cannot be changed: ${(error as Error).message}`
      throw new ConfigError(`client.files: ${reason}; give its whole text`, { cause: error })
    }
  }

  #has(path: string): boolean {
    return existsSync(join(this.#config.dataDir, path))
  }

  #write(path: string, content: string | Buffer, isProgram = false): void {
    const file = join(this.#config.dataDir, path)
    try {
      mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
      writeFileSync(file, content, { mode: isProgram ? 0o700 : 0o600 })
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException
      if (!['EISDIR', 'ENOTDIR', 'EEXIST'].includes(code)) throw error
      throw new ConfigError(`client.files: ${path} is a folder, or below a file; name a file`, { cause: error })
    }
  }
}

/**
 * Empties a folder except for `kept`, which are paths relative to it. A link on the way to one of them stays, and is
 * not followed.
 */
function deleteAllBut(folder: string, kept: readonly string[]): void {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const { name } = entry
    if (kept.includes(name)) continue
    const below = kept.flatMap(path => (path.startsWith(`${name}/`) ? path.slice(name.length + 1) : []))
    if (below.length === 0) rmSync(join(folder, name), { recursive: true, force: true })
    else if (entry.isDirectory()) deleteAllBut(join(folder, name), below)
  }
}
