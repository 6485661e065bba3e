// The folder of a search: its state, from which it can be resumed, and a folder for each failure.
import { hash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { Document, isCollection, visit } from 'yaml'
import { newSearch, type SearchState } from '../../chaos/explore/state.ts'
import { findOf, type PlaceOfFailure } from '../../chaos/explore/summary.ts'
import type { TrialRun } from '../../chaos/explore/trial.ts'
import { verdictHtml } from '../../chaos/report/html/page.ts'
import { runJson } from '../../chaos/report/json.ts'
import { findSummary } from '../../chaos/report/search-text.ts'
import { verdictText } from '../../chaos/report/text.ts'
import { UsageError } from '../errors.ts'
import { PROGRAM } from '../program-names.ts'
import { shellLine } from '../shell-line.ts'
import { type Origins, withPaths } from './paths.ts'
import type { CommonSettings } from './settings.ts'

const STATE_FILE = 'search.json'
const STATE_VERSION = 1
/** What a run leaves in a folder beside its two files. */
const RUN_FILES = ['report.html', 'run.json', 'logs']

interface StoredSearch {
  readonly version: number
  /** A hash of what is searched, and one of `state`. */
  readonly subject: string
  readonly checksum: string
  readonly state: SearchState
}

const hashOf = (value: unknown): string => hash('sha256', JSON.stringify(value))
const failuresIn = ({ finds, leads, unconfirmed }: SearchState): string[] =>
  [...finds, ...leads, ...unconfirmed].map(({ name }) => name)

export class SearchFolder {
  readonly #path: string
  readonly #subject: string
  readonly #settings: CommonSettings
  readonly #origins: Origins
  /** The failures that have a folder. */
  #names: readonly string[] = []

  /** `subject`: everything that must be the same when the search is resumed. */
  constructor(path: string, subject: unknown, settings: CommonSettings, origins: Origins) {
    this.#path = path
    this.#subject = hashOf([subject, settings.simulated === true, Boolean(settings.cluster)])
    this.#settings = settings
    this.#origins = origins
  }

  /** Returns the state to continue from. @throws UsageError when the folder has another search, which it leaves as it is */
  open(seed: string): SearchState {
    const file = join(this.#path, STATE_FILE)
    if (!existsSync(file)) return newSearch(seed)
    const anew = `to begin anew, delete ${this.#path} or name another folder with --out`
    const stored = readStored(file)
    if (!stored) throw new UsageError(`${file} is damaged or from another version of Trellis`, anew)
    const { state, subject } = stored
    if (!this.#settings.resume) {
      if (failuresIn(state).length === 0) return newSearch(seed)
      throw new UsageError(`${this.#path} has the failures of an earlier search`, `--resume continues it; ${anew}`)
    }
    if (subject !== this.#subject || (this.#settings.seed ?? state.seed) !== state.seed)
      throw new UsageError(`the search in ${this.#path} had other files or options`, `resume it with those; ${anew}`)
    this.#names = failuresIn(state)
    return state
  }

  /** Writes the state in one step, and removes the folders of failures that it no longer has. */
  save(state: SearchState): void {
    for (const find of state.finds) this.#write(join(find.name, 'summary.md'), findSummary(findOf(find, this.placeOf)))
    const stored: StoredSearch = { version: STATE_VERSION, subject: this.#subject, checksum: hashOf(state), state }
    this.#write(`${STATE_FILE}.new`, JSON.stringify(stored))
    renameSync(join(this.#path, `${STATE_FILE}.new`), join(this.#path, STATE_FILE))
    const names = failuresIn(state)
    for (const name of this.#names) if (!names.includes(name)) this.#remove(name)
    this.#names = names
  }

  /** Writes the files of a run that failed. */
  saveRun(name: string, { candidate, record, verdict, logs = {} }: TrialRun): void {
    const here = resolve(this.#path, name)
    const documents = this.#settings.cluster
      ? candidate
      : withPaths(candidate, this.#origins, path => relative(here, path).replace(/^(?!\.\.\/)/, './'))
    for (const file of RUN_FILES) this.#remove(join(name, file))
    for (const [kind, document] of Object.entries(documents)) this.#write(join(name, `${kind}.yaml`), yamlOf(document))
    this.#write(join(name, 'verdict.txt'), record ? verdictText(verdict, { color: false }) : `${verdict.reason}\n`)
    if (record) this.#write(join(name, 'report.html'), verdictHtml(record, verdict))
    if (record) this.#write(join(name, 'run.json'), runJson(record))
    for (const [node, lines] of Object.entries(logs))
      this.#write(join(name, 'logs', `${node}.log`), `${lines.join('\n')}\n`)
  }

  readonly placeOf: PlaceOfFailure = name => {
    const folder = join(this.#path, name)
    const [testnet, experiment] = [join(folder, 'testnet.yaml'), join(folder, 'experiment.yaml')]
    const { cluster, simulated } = this.#settings
    if (!cluster)
      return {
        folder,
        command: shellLine(PROGRAM, 'chaos', 'run', experiment, '--on', testnet, ...(simulated ? ['--simulated'] : [])),
      }
    const chosen = Object.entries(cluster).flatMap(([flag, value]) => (value ? [`--${flag}`, value] : []))
    const flags = chosen.length > 0 ? chosen : ['--context']
    const lines = [
      shellLine(PROGRAM, 'up', testnet, ...flags),
      shellLine(PROGRAM, 'chaos', 'run', experiment, ...flags),
    ]
    return { folder, command: lines.join(' && ') }
  }

  #write(name: string, text: string): void {
    const file = join(this.#path, name)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, text)
  }

  #remove(name: string): void {
    rmSync(join(this.#path, name), { recursive: true, force: true })
  }
}

function readStored(file: string): StoredSearch | undefined {
  try {
    const stored = JSON.parse(readFileSync(file, 'utf8')) as StoredSearch
    const isInside = (name: string): boolean => /^(unconfirmed\/)?[a-z0-9-]+$/.test(name)
    const isWhole = stored.version === STATE_VERSION && stored.checksum === hashOf(stored.state)
    return isWhole && failuresIn(stored.state).every(isInside) ? stored : undefined
  } catch {
    return undefined
  }
}

/** Short lists and mappings take one line, as in the examples. */
function yamlOf(value: object): string {
  const document = new Document(value, { aliasDuplicateObjects: false })
  visit(document, (_key, node, path) => {
    if (isCollection(node) && path.length > 5 && JSON.stringify(node).length < 70) node.flow = true
  })
  return document.toString({ lineWidth: 0 })
}
