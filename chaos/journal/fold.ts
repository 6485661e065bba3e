// Turns the entries of a journal into the record. The runner and every later reader use this one fold, and nothing else
// changes a record. Pure.

import { isDeepStrictEqual } from 'node:util'
import type { BlockRef, NodeEvent } from '../../api/observing/observation.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { EntryOf, JournalEntry, PackedSample } from './entries.ts'
import {
  type FaultWindow,
  MAX_HOST_COUNTERS,
  MAX_LINKS,
  MAX_RECENT,
  type RunRecord,
  type StatusDigest,
} from './record.ts'
import { addPiece } from './record-pieces.ts'

/**
 * Equal strings are stored once, to save memory. All nodes report a block at about the same time, so it is enough to
 * remember this many of the latest strings.
 */
const MAX_SHARED_TEXTS = 4_096

/** Builds the record of one journal, entry by entry. */
export class RecordFold {
  /** The record grows in place, and so do its windows, starts and checks. */
  readonly record: RunRecord
  isEnded = false
  /** These three hold the long lists to which samples refer by number (sample-packer.ts). */
  readonly #recent: string[][] = []
  readonly #members: EntryOf<'members'>['members'][] = []
  readonly #missing: EntryOf<'missing'>['missing'][] = []
  /** The folds of the run's other testnets, by name. */
  readonly #others = new Map<string, RecordFold>()
  readonly #texts = new Map<string, string>()
  /** The last status of each node. */
  readonly #previous = new Map<string, StatusDigest>()

  constructor(first: JournalEntry) {
    if (first.kind !== 'run') throw new Error('a journal must begin with the entry `run`')
    this.record = structuredClone(first.record)
  }

  /**
   * Changes the record by one entry, and never changes the entry.
   * @throws An `Error` if the entry does not fit the earlier ones.
   */
  apply(entry: JournalEntry): void {
    const { record } = this
    if (this.isEnded) throw new Error('the run has already ended')
    const observed = 'ofService' in entry ? existing(record.services, 'service') : record
    switch (entry.kind) {
      case 'run':
        throw new Error('a journal has only one run')
      case 'facts':
        Object.assign(record, entry.facts)
        break
      case 'phase':
        record.phases.push({ phase: entry.phase, at: entry.at })
        break
      case 'wait':
      case 'traffic':
        break
      case 'note':
        record.notes.push(entry.text)
        break
      case 'start':
        record.starts = merge(record.starts, { fault: entry.fault, ...entry.start }, 'fault')
        break
      case 'window':
        record.windows.push(structuredClone(entry.window))
        break
      case 'evidence': {
        const window = record.windows.findLast(({ fault }) => fault === entry.fault)
        addEvidence(existing(window, 'fault'), entry.evidence)
        break
      }
      case 'command':
        record.commands = replace(record.commands, [entry.command], 'name')
        break
      case 'check': {
        const { passes = [], misses = [], ...rest } = entry.check
        const known = record.checks?.find(({ name }) => name === rest.name)
        const tries = { passes: [...(known?.passes ?? []), ...passes], misses: [...(known?.misses ?? []), ...misses] }
        record.checks = merge(record.checks, Object.assign({ tries: 0, slowestMs: 0, ...known }, rest, tries), 'name')
        break
      }
      case 'operations':
      case 'block-reading':
        addPiece(record, entry)
        break
      case 'drafts':
        record.drafts ??= []
        record.drafts.push(...entry.drafts)
        break
      case 'draft-results':
        record.draftResults ??= []
        record.draftResults.push(...entry.results)
        break
      case 'draft-obstacle':
        record.generator = { ...existing(record.generator, 'generator'), obstacle: entry.obstacle }
        break
      case 'filling':
        record.fillings ??= []
        record.fillings.push(entry.filling)
        break
      case 'answers':
        record.answerChecks ??= []
        record.answerChecks.push(entry.check)
        break
      case 'interruption':
        record.interruptions = (record.interruptions ?? []).toSpliced(entry.position, 1, entry.interruption)
        break
      case 'interruptions-end':
        record.interruptions?.splice(entry.position)
        break
      case 'contention':
        record.contention ??= []
        record.contention.push({ at: entry.at, share: entry.share })
        break
      case 'runner-stall':
        record.runnerStalls ??= []
        record.runnerStalls.push({ from: entry.from, to: entry.to })
        break
      case 'reading':
        existing(record.services, 'service').readings.push(entry.reading)
        break
      case 'recent': {
        const { recent, rest } = entry
        const older = rest ? existing(this.#recent[rest.list], 'list').slice(rest.from, rest.to) : []
        this.#recent.push([...recent.map(hash => this.#intern(hash)), ...older].slice(0, MAX_RECENT))
        break
      }
      case 'members':
        this.#members.push(entry.members)
        break
      case 'missing':
        this.#missing.push(entry.missing)
        break
      case 'round':
        for (const sample of entry.samples)
          observed.samples.push({
            round: entry.round,
            at: sample.at,
            node: this.#intern(sample.node),
            status: this.#unpack(sample),
          })
        break
      case 'event': {
        const event = this.#internStrings(entry.event)
        if (entry.replaces === undefined) observed.events.push({ node: this.#intern(entry.node), event })
        else existing(observed.events[entry.replaces], 'event').event = event
        break
      }
      case 'gap':
        observed.gaps.splice(entry.replaces ?? observed.gaps.length, 1, entry.gap)
        break
      case 'exit':
        observed.exits ??= []
        observed.exits.push(entry.exit)
        break
      case 'status-error':
        observed.statusErrors ??= []
        if (entry.drops !== undefined) observed.statusErrors.splice(entry.drops, 1)
        observed.statusErrors.push(entry.error)
        break
      case 'usage':
        observed.usage.push(entry.usage)
        break
      case 'other': {
        const other = this.#others.get(entry.testnet)
        if (other) other.apply(entry.entry)
        else {
          this.#others.set(entry.testnet, new RecordFold(entry.entry))
          record.others = [...this.#others.values()].map(fold => fold.record)
        }
        break
      }
      case 'route':
        record.routes = [...(record.routes ?? []), structuredClone(entry.route)]
        break
      case 'route-limit':
        existing(record.routes?.[entry.route], 'route').withinMs = entry.withinMs
        break
      case 'route-send':
        existing(record.routes?.[entry.route], 'route').sends.push(entry.send)
        break
      case 'route-reading':
        existing(record.routes?.[entry.route], 'route').readings.push(entry.reading)
        break
      case 'end':
        this.isEnded = true
        break
      default:
        entry satisfies never
    }
  }

  /** Returns the status with its lists. It shares what is unchanged with the node's previous one, to save memory. */
  #unpack({ node, status, lists = {} }: PackedSample): StatusDigest | null {
    if (!status) return null
    const previous = this.#previous.get(node)
    const block = (now: BlockRef, ...known: (BlockRef | undefined)[]): BlockRef =>
      known.find(each => each?.hash === now.hash && each.height === now.height) ?? this.#internStrings(now)
    const digest = { ...status }
    digest.head = block(status.head, previous?.head)
    digest.finalized = block(status.finalized, previous?.finalized, digest.head)
    if (previous && isDeepStrictEqual(previous.mesh, status.mesh)) digest.mesh = previous.mesh
    if (previous && isDeepStrictEqual(previous.reorgs, status.reorgs)) digest.reorgs = previous.reorgs
    if (lists.recent !== undefined) digest.recent = existing(this.#recent[lists.recent], 'list')
    if (status.validators && lists.members !== undefined)
      digest.validators = { ...status.validators, members: existing(this.#members[lists.members], 'list') }
    if (status.consensus && lists.missing !== undefined)
      digest.consensus = { ...status.consensus, missing: existing(this.#missing[lists.missing], 'list') }
    this.#previous.set(node, digest)
    return digest
  }

  /** Returns a copy in which every string field is interned. */
  #internStrings<T extends NodeEvent | BlockRef>(value: T): T {
    const copy = { ...value }
    for (const field in copy) if (typeof copy[field] === 'string') copy[field] = this.#intern(copy[field])
    return copy
  }

  /** Returns an equal string that was seen recently, or else remembers and returns this one. */
  #intern<T extends string>(text: T): T {
    const known = this.#texts.get(text)
    if (known === undefined) dropOldest(this.#texts.set(text, text), MAX_SHARED_TEXTS)
    return (known ?? text) as T
  }
}

/** Changes the window as `FaultEvidence` describes. */
export function addEvidence(window: FaultWindow, evidence: EntryOf<'evidence'>['evidence']): void {
  const { failures = [], counters = [], hits, applied, attacks, machines, ...rest } = evidence
  Object.assign(window, rest)
  window.failures.push(...failures)
  for (const { node, links } of counters) {
    const earlier = window.counters.find(each => each.node === node)?.links ?? []
    merge(window.counters, { node, links: [...earlier, ...links].slice(0, MAX_LINKS) }, 'node')
  }
  if (hits) window.hits = replace(window.hits, hits, 'node')
  if (applied) window.applied = replace(window.applied, applied, 'node')
  if (attacks) window.attacks = replace(window.attacks, attacks, 'node')
  if (machines) window.machines = replace(window.machines, machines, 'node', 'since').slice(0, MAX_HOST_COUNTERS)
}

/** Copies the fields of the item into the one with the same key, or appends a copy. Returns the list. */
function merge<T extends object>(list: T[] = [], item: NoInfer<T>, key: keyof T): T[] {
  const known = list.find(other => other[key] === item[key])
  if (known) Object.assign(known, item)
  else list.push({ ...item })
  return list
}

/** Puts each item in the place of the one with the same keys, or appends it. Returns the list. */
function replace<T>(list: T[] = [], items: readonly T[], ...keys: (keyof T)[]): T[] {
  for (const item of items) {
    const known = list.findIndex(other => keys.every(key => other[key] === item[key]))
    list[known < 0 ? list.length : known] = item
  }
  return list
}

/** Returns the value to which an entry refers, and throws if there is none. */
function existing<T>(value: T | undefined, what: string): T {
  if (value === undefined) throw new Error(`it refers to an unknown ${what}`)
  return value
}
