// Keeps tokens, keys and the user's secrets out of everything that a run writes.

import type { LogLine } from '../../api/observing/log-line.ts'
import { seedOf, type Testnet } from '../../api/testnet/testnet.ts'
import type { BlockReading } from '../../api/workload/operations.ts'
import type { Candidate } from '../../chaos/explore/candidate.ts'
import type { WorkloadLists } from '../../chaos/journal/record-pieces.ts'
import { MAX_RUN_NODES } from '../../chaos/model/testnet-facts.ts'
import { apiPassword } from '../../clients/presets/endpoints.ts'
import { anyOf, REDACTED, Redactor } from '../../foundation/secrets/redaction.ts'
import { replaceSecrets, secretsIn } from '../../foundation/secrets/secret-fields.ts'
import { clientKeysOf } from '../../testnet/configs/placeholders.ts'
import { expand } from '../../testnet/expand.ts'

/** A shorter seed can be guessed anyway. It is kept, so that the files can repeat the run. */
const MIN_SECRET_SEED_CHARS = 16
/** A shorter secret would be found in many words. */
const MIN_NUMBERED_CHARS = 6
/** Every free-text field of a record allows at least this many characters. */
const MIN_TEXT_LIMIT = 200

/**
 * These fields of records and verdicts hold names, hashes, public keys and fixed words. They are never redacted,
 * because the judge compares them.
 */
const structuralFields: ReadonlySet<string> = new Set([
  'name',
  'node',
  'nodes',
  'service',
  'fault',
  'targets',
  'sides',
  'group',
  'role',
  'region',
  'host',
  'id',
  'hash',
  'parent',
  'recent',
  'root',
  'body',
  'address',
  'peer',
  'peers',
  'peerId',
  'from',
  'validator',
  'key',
  'producer',
  'nextProposer',
  'unsigned',
  'unsignedBits',
  'absent',
  'kind',
  'phase',
  'change',
  'state',
  'fate',
  'signal',
  'result',
  'cause',
  'finding',
])

/** Returns the seed of a testnet, and the private keys and the password that derive from it. */
export function keysOfTestnet(testnet: Testnet): string[] {
  const { nodes, runAccounts } = expand(testnet)
  return [
    ...nodes.flatMap(node => [...clientKeysOf(node), node.keys.network, node.keys.validator ?? '']),
    ...runAccounts.map(({ seed }) => seed),
    apiPassword(seedOf(testnet)),
    secretSeedOf(testnet),
  ]
}

/** Returns the seed if it is a secret. Returns an empty text if it is short, or if the testnet's name gives it away. */
export function secretSeedOf({ metadata, spec }: Candidate['testnet']): string {
  const seed = String(spec.seed ?? '')
  return seed.length < MIN_SECRET_SEED_CHARS || metadata.name.startsWith(seed) ? '' : seed
}

/**
 * Returns two functions for plain data. `hide` replaces the secrets of `files` with numbers, and `restore` puts them
 * back.
 */
export function numberedSecrets(files: unknown) {
  const secrets = secretsIn(files)
  const names = namesIn(files).join('\n')
  // Names are never hidden, because lists of searches read them from the state without restoring it.
  const isHidden = (text: string): boolean => text.length >= MIN_NUMBERED_CHARS && !names.includes(text)
  const replacing =
    (pattern: RegExp, by: (found: string, number: string) => string) =>
    <T>(value: T): T =>
      JSON.parse(JSON.stringify(value), (_, each) => (typeof each === 'string' ? each.replace(pattern, by) : each))
  return {
    hide: replacing(anyOf(secrets.filter(isHidden)), found => `(secret ${secrets.indexOf(found)})`),
    restore: replacing(/\(secret (\d+)\)/g, (found, number) => secrets[Number(number)] ?? found),
  }
}

/** Returns the names of all parts of the documents, with those of the nodes of a group and of a fault's repetitions. */
function namesIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return []
  const { name, repeat, count = repeat?.times ?? 1, env: _, files: __, ...rest } = value as NamedPart
  const length = typeof name === 'string' ? Math.min(count, MAX_RUN_NODES) + 1 : 0
  return [...Array.from({ length }, (_, index) => `${name}-${index}`), ...Object.values(rest).flatMap(namesIn)]
}
type NamedPart = Record<string, unknown> & { count?: number; repeat?: { times?: number } }

/** Replaces the texts of plain data. Parts that do not change are not copied, because large runs share long lists. */
function mapTexts<T>(value: T, replace: (text: string) => string, skipped?: ReadonlySet<string>): T {
  const visit = (part: unknown, field: string): unknown => {
    if (typeof part === 'string') return skipped?.has(field) ? part : replace(part)
    if (typeof part !== 'object' || part === null) return part
    const isList = Array.isArray(part)
    if (isList && typeof part[0] === 'string' && skipped?.has(field)) return part
    let copy: Record<string, unknown> | undefined
    for (const [name, inner] of Object.entries(part)) {
      const replaced = visit(inner, name)
      if (Object.is(replaced, inner)) continue
      copy ??= Object.assign(isList ? [] : {}, part) as Record<string, unknown>
      copy[name] = replaced
    }
    return copy ?? part
  }
  return visit(value, '') as T
}

/** Learns the secrets of one run, and redacts them in its documents, record, verdict and logs. */
export class RunSecrets {
  readonly #redactor = new Redactor()
  /**
   * Holds the texts that every report shows anyway, one on each line. They include the experiment's seed, from which
   * the judge draws the targets again.
   */
  readonly #public: string

  /** Learns the secrets that are written in the documents, and those in `others`. */
  constructor(documents: Partial<Candidate>, others: readonly string[] = []) {
    this.#public = [...namesIn(documents), documents.experiment?.spec.seed].join('\n')
    for (const secret of [...others, ...secretsIn(documents)]) this.#learn(secret)
  }

  /** Returns documents without the values of their secret fields, and without any copies of those values. */
  documents<T>(value: T): T {
    const copy = replaceSecrets(value, (text, isSuspect) => (this.#learn(text) || !isSuspect ? REDACTED : text))
    return mapTexts(copy, text => this.#redactor.text(text))
  }

  /** Returns a record, one entry of a journal or a verdict without secrets. Its names and hashes never change. */
  recorded<T extends object>(value: T): T {
    const experiment = 'experiment' in value && { experiment: this.documents(value.experiment) }
    const { operations, blockReadings, ...rest } = value as WorkloadLists
    return {
      ...mapTexts({ ...rest, ...experiment }, this.#redact, structuralFields),
      ...(operations && { operations: this.#withSafe('reason', operations) }),
      ...(blockReadings && { blockReadings: blockReadings.map(reading => this.reading(reading)) }),
    } as T
  }

  /** Returns the results of a block without secrets. */
  reading(reading: BlockReading): BlockReading {
    const { transactions } = reading
    return transactions ? { ...reading, transactions: this.#withSafe('failure', transactions) } : reading
  }

  /** Redacts the one field that quotes a node. The other fields are chain data, which the judge replays. */
  #withSafe<Field extends string, T extends { [Name in Field]?: string }>(field: Field, items: readonly T[]): T[] {
    return items.map(item => (item[field] ? { ...item, [field]: this.#redact(item[field]) } : item))
  }

  readonly #redact = (text: string): string => {
    const safe = this.#redactor.text(text)
    // A text that grows beyond its limit would make the whole record unreadable.
    const fits = safe.length <= Math.max(text.length, MIN_TEXT_LIMIT)
    return fits ? safe : safe.replaceAll(REDACTED, '***').slice(0, text.length)
  }

  /** Returns what a program has printed without secrets. */
  text(text: string): string {
    return this.#redactor.text(text)
  }

  /** Returns the lines without secrets. */
  logs(lines: readonly LogLine[]): LogLine[] {
    // A key in PEM takes several lines, and the redactor recognizes only its first.
    const inKey = new Set<string>()
    return lines.map(line => {
      const { node, text } = line
      if (inKey.has(node) && /^\s*[A-Za-z0-9+/=]+$/.test(text)) return { ...line, text: REDACTED }
      if (/-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----\s*$/.test(text)) inKey.add(node)
      else if (line.source === 'client') inKey.delete(node)
      return { ...line, text: this.#redactor.text(text) }
    })
  }

  /** Learns a secret. Returns false for a public text, which must stay because it is the name of a node or a fault. */
  #learn(text: string): boolean {
    if (this.#public.includes(text)) return false
    this.#redactor.learn(text)
    return true
  }
}
