// Turns the defects that a client reports into *alarm* events: panics and data races in its output, and violated
// assertions. The alarms are also stored in a folder that no fault touches, so that the next sidecar reports those that
// a kill kept this one from sending (ADR 23).

import { chmodSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, watch, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  type Alarm,
  type AlarmSettings,
  ASSERTION_ALARM,
  type AssertionEvent,
  alarmSchema,
  MAX_ALARM_CHARS,
  MAX_ALARM_LINES,
  MAX_ASSERTIONS,
  placeOfAlarm,
} from '../../../api/client/alarm.ts'
import { IMAGE_ENV_VARIABLE } from '../../../api/cluster/pod-layout.ts'
import { HOST_FOLDER } from '../../../api/configs/host-folder.ts'
import { tryParseJson } from '../../../foundation/json/json.ts'
import { required } from '../../../foundation/required.ts'
import { truncated } from '../../../foundation/text/truncated.ts'
import type { Events } from '../../../runtime/observe/events.ts'
import type { Log } from '../../../runtime/observe/log.ts'
import { AssertionFile } from './assertion-file.ts'
import { type DefectReport, ReportReader } from './report-reader.ts'
import { type AlarmRule, alarmRules } from './rules.ts'

const KEPT_FILE = 'alarms.json'
/** A file of assertions is named by the start time and the name of its process. */
const ASSERTIONS_FILE = /^(\d+)\.([\w-]*)\.jsonl$/
/** The file is also polled. The kernel usually reports a write immediately, but it limits the number of watches. */
const POLL_MS = 1_000
/** Alarms are limited, because a client may panic in every request. */
const MAX_ALARMS_A_SECOND = 4

export interface AlarmsParts {
  /** The node's folder. */
  readonly dataDir: string
  readonly settings: AlarmSettings | undefined
  readonly events: Pick<Events, 'emit' | 'standing'>
  readonly log: Pick<Log, 'warn'>
  /** Returns the cause if the client gives up with this line. */
  readonly crashIn?: (line: string) => string | undefined
}

/** Watches one start of one process. */
export interface ProcessWatch {
  /** The process must get these environment variables. */
  readonly env: NodeJS.ProcessEnv
  /** Returns the function that takes the lines of one output stream. */
  stream(): (line: string) => void
  /** Reads the rest, once the process has ended. */
  close(): void
}

export class Alarms {
  readonly #parts: AlarmsParts
  readonly #folder: string
  readonly #rules: ReadonlyMap<string, AlarmRule>
  /** The alarms are kept by their name. */
  readonly #kept = new Map<string, Alarm[]>()
  readonly #assertions = new Map<string, AssertionEvent>()
  readonly #errors = new Set<string>()
  #hasReadEarlier = false
  /**
   * When a run first asked for the alarms. An alarm from before that is *unprovoked*, because no fault can have caused
   * it. The time is 0 if a run may have asked an earlier sidecar.
   */
  #firstRunAt = Number.POSITIVE_INFINITY

  constructor(parts: AlarmsParts) {
    this.#parts = parts
    this.#folder = join(parts.dataDir, HOST_FOLDER, 'alarms')
    this.#rules = alarmRules(parts.settings)
    parts.events.standing = () => {
      this.#firstRunAt = Math.min(this.#firstRunAt, Date.now())
      return [...[...this.#kept.values()].flat(), ...this.#assertions.values()]
    }
  }

  /** Watches a process that is about to start. `killed` aborts when the node is killed and this sidecar lives on. */
  watch(process: string | undefined, killed?: AbortSignal): ProcessWatch {
    if (!this.#hasReadEarlier) this.#tolerate(() => this.#readEarlier())
    const readers: ReportReader[] = []
    const file = this.#rules.has(ASSERTION_ALARM) ? this.#followAssertions(process) : undefined
    return {
      // The second variable is removed, because with it a Go program without cgo would write elsewhere.
      env: file ? { ANTITHESIS_SDK_LOCAL_OUTPUT: file.path, ANTITHESIS_OUTPUT_DIR: undefined } : {},
      stream: () => {
        const reader = this.#createReader(process, killed)
        readers.push(reader)
        return line => reader.read(line)
      },
      close: () => {
        for (const reader of readers) reader.end()
        file?.close()
      },
    }
  }

  #createReader(process: string | undefined, killed?: AbortSignal): ReportReader {
    return new ReportReader({
      rules: this.#rules,
      crashIn: line => this.#parts.crashIn?.(line),
      isKilled: () => killed?.aborted === true,
      onReport: (report, isWhole) => {
        // A rule with `except` waits for the whole report, because the line that it matches may be yet to come.
        if (isWhole || !required(this.#rules.get(report.name), 'the rule of alarm', report.name).except)
          this.#raise(report, process)
      },
    })
  }

  /** Creates the file to which a process writes its assertions, and reads it after each write until `close`. */
  #followAssertions(process: string | undefined): { readonly path: string; close(): void } {
    const startedAt = Date.now()
    const path = join(this.#folder, `${startedAt}.${process ?? ''}.jsonl`)
    const file = new AssertionFile(path)
    const closed = new AbortController()
    const read = (): void => this.#tolerate(() => this.#readAssertions(file, process, startedAt))
    this.#tolerate(() => {
      writeFileSync(path, '')
      if (IMAGE_ENV_VARIABLE in globalThis.process.env) {
        // The entrypoint of an image may change to another user.
        chmodSync(join(this.#folder, '..'), 0o711)
        chmodSync(path, 0o666)
      }
      const timer = setInterval(read, POLL_MS).unref()
      closed.signal.addEventListener('abort', () => clearInterval(timer))
      watch(path, { persistent: false, signal: closed.signal }, read).on('error', () => {})
    })
    const close = (): void => {
      closed.abort()
      read()
      this.#tolerate(() => rmSync(path, { force: true }))
    }
    return { path, close }
  }

  /** Takes over the alarms of earlier sidecars, and the assertions that they could not read before they were killed. */
  #readEarlier(): void {
    this.#hasReadEarlier = true
    const created = mkdirSync(this.#folder, { recursive: true })
    if (created === undefined) this.#firstRunAt = 0
    const names = readdirSync(this.#folder)
    const stored = names.includes(KEPT_FILE) && tryParseJson(readFileSync(join(this.#folder, KEPT_FILE), 'utf8'))
    for (const alarm of alarmSchema.array().safeParse(stored).data ?? []) this.#keep(alarm)
    for (const name of names) {
      const [, startedAt, process] = ASSERTIONS_FILE.exec(name) ?? []
      if (startedAt === undefined) continue
      this.#readAssertions(new AssertionFile(join(this.#folder, name)), process || undefined, Number(startedAt))
      rmSync(join(this.#folder, name))
    }
  }

  /**
   * Reads the new lines of the file. It emits an event for a new or newly reached goal, and an alarm for a violation.
   */
  #readAssertions(file: AssertionFile, process: string | undefined, startedAt: number): void {
    const { assertions, writtenAt } = file.read()
    // The modification time of a file is coarse, so a write may seem to be from before the start of its process.
    const at = Math.max(startedAt, writtenAt)
    for (const assertion of assertions) {
      if ('isReached' in assertion) {
        const message = shortened(assertion.message)
        const known = this.#assertions.get(message)
        if (known ? known.isReached || !assertion.isReached : this.#assertions.size >= MAX_ASSERTIONS) continue
        const event = { kind: 'assertion', at, message, isReached: assertion.isReached } as const
        this.#assertions.set(message, event)
        this.#parts.events.emit(event)
        continue
      }
      const isKnown = (other: Alarm): boolean =>
        other.at >= startedAt && other.process === process && other.text === shortened(assertion.text)
      if (this.#kept.get(ASSERTION_ALARM)?.some(isKnown)) continue
      // The violation is logged, because the log has no other trace of it.
      if (this.#raise({ name: ASSERTION_ALARM, at, ...assertion }, process))
        this.#parts.log.warn('the client violated an assertion', { assertion: assertion.lines.join(', '), process })
    }
  }

  /** Raises an alarm for a report, unless it is excepted, known or over the limit. Returns whether it did. */
  #raise({ name, at, text, lines }: DefectReport, process: string | undefined): boolean {
    const rule = this.#rules.get(name)
    if (!rule || lines.some(line => rule.except?.test(line))) return false
    const shown = lines.filter(line => line.trim() !== '').slice(0, MAX_ALARM_LINES)
    const report = { text: shortened(text), lines: shown.map(shortened) }
    const alarm: Alarm = { kind: 'alarm', at, name, ...(process && { process }), ...report }
    if (at <= this.#firstRunAt) alarm.isUnprovoked = true
    const kept = this.#kept.get(name) ?? []
    const known = kept[placeOfAlarm(kept, alarm) ?? -1]
    // A report is passed in when it begins and again when it is whole. The second replaces the first if it is longer.
    const isUpdate = known?.at === at
    if (isUpdate && known.lines.length >= alarm.lines.length) return false
    if (!isUpdate && kept.filter(other => Math.abs(at - other.at) < 1_000).length >= MAX_ALARMS_A_SECOND) return false
    this.#keep(alarm)
    this.#tolerate(() => {
      const path = join(this.#folder, KEPT_FILE)
      writeFileSync(`${path}.new`, JSON.stringify([...this.#kept.values()].flat()))
      renameSync(`${path}.new`, path)
    })
    return true
  }

  /** Stores the alarm in memory and emits it, unless `placeOfAlarm` has no place for it. */
  #keep(alarm: Alarm): void {
    const kept = this.#kept.get(alarm.name) ?? []
    const place = placeOfAlarm(kept, alarm)
    if (place === undefined) return
    this.#kept.set(alarm.name, kept.toSpliced(place, 1, alarm))
    this.#parts.events.emit(alarm)
  }

  /** Runs `work`, and only logs each kind of error once, because a volume that is really full must not end the node. */
  #tolerate(work: () => void): void {
    try {
      work()
    } catch (error) {
      const { code = 'unknown', message } = error as NodeJS.ErrnoException
      if (!this.#errors.has(code)) this.#parts.log.warn('alarms of the client may be missed', { error: message })
      this.#errors.add(code)
    }
  }
}

const shortened = (text: string): string => truncated(text, MAX_ALARM_CHARS).toWellFormed()
