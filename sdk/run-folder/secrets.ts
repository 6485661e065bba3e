// Keeps tokens, keys and the user's secrets out of everything that a run writes.

import type { LogLine } from '../../api/observing/log-line.ts'
import { withReferences } from '../../api/testnet/references.ts'
import { seedOf, type Testnet } from '../../api/testnet/testnet.ts'
import type { BlockReading } from '../../api/workload/operations.ts'
import type { Candidate, WrittenTestnet } from '../../chaos/explore/candidate.ts'
import type { WorkloadLists } from '../../chaos/journal/record-pieces.ts'
import { apiPassword } from '../../clients/presets/endpoints.ts'
import { REDACTED, Redactor } from '../../foundation/secrets/redaction.ts'
import { type IsSettings, mapFields, replaceSecrets, secretsIn } from '../../foundation/secrets/secret-fields.ts'
import { clientKeysOf } from '../../testnet/configs/placeholders.ts'
import { expand } from '../../testnet/expand.ts'
import { findPublic, findSettings, secretSeedOf, secretsOfTestnet } from '../../testnet/secrets.ts'

/** Every free-text field of a record allows at least this many characters. */
const MIN_TEXT_LIMIT = 200

/**
 * These fields of records and verdicts hold names, hashes, public keys and fixed words. They are never redacted,
 * because the judge compares them, or because the record would no longer fit its schema.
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
  'sent',
  'issue',
  'result',
  'cause',
  'finding',
  'block',
  'claimed',
  'claimedOfParent',
  'computed',
  'missing',
  'transaction',
  'validators',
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

/** A document keeps these fields whatever they contain, because they only say what it is, or where something is. */
const placeFields: ReadonlySet<string> = new Set([
  'apiVersion',
  'image',
  'issue',
  'path',
  'settingsFiles',
  'fromEnv',
  'fromFile',
  'envFile',
])
/** Such a text may be one of the fixed words of a schema, which a file of the user may happen to contain too. */
const FIXED_WORD = /^[a-z][A-Za-z_-]{0,40}$/
/** These fields have what a program has printed or a user has chosen, so not even a fixed word is safe in them. */
const FREE_FIELD =
  /^(args|commands?|details?|differences|error|failure|lines?|log|message|notes|output|params|prepare|problem|reason|refusal|run|seed|setup|silence|summary|text|value|version)$/

/** Replaces the texts of plain data. Parts that do not change are not copied, because large runs share long lists. */
function mapTexts<T>(value: T, replace: (text: string) => string, skipped: ReadonlySet<string>): T {
  const visit = (field: string, part: unknown): unknown => {
    if (typeof part === 'string')
      return skipped.has(field) || (FIXED_WORD.test(part) && !FREE_FIELD.test(field)) ? part : replace(part)
    if (!Array.isArray(part)) return mapFields(part, visit)
    return typeof part[0] === 'string' && skipped.has(field) ? part : mapFields(part, (_, item) => visit(field, item))
  }
  return visit('', value) as T
}

/** Learns the secrets of one run, and redacts them in its documents, record, verdict and logs. */
export class RunSecrets {
  readonly #redactor = new Redactor()
  /** The latest line of these nodes was part of a key in PEM. */
  readonly #nodesInKey = new Set<string>()
  readonly #isSettings: IsSettings
  /** The experiment's seed is public too, because the judge draws the targets from it again. */
  readonly #isPublic: (text: string) => boolean

  /** Learns the secrets that are written in the documents, and those in `others`. */
  constructor({ testnet, experiment }: Partial<Candidate>, others: readonly string[] = []) {
    this.#isSettings = findSettings(testnet)
    this.#isPublic = findPublic([experiment, { id: experiment?.spec.seed }], testnet)
    this.learn([...others, ...(testnet ? secretsOfTestnet(testnet) : []), ...secretsIn(experiment, this.#isSettings)])
  }

  /** Learns further secrets, except the names of nodes and faults, and the settings of the chain. */
  learn(secrets: readonly string[]): void {
    for (const secret of secrets) if (!this.#isPublic(secret)) this.#redactor.learn(secret)
  }

  /** Returns documents without the values of their secret fields, and without any copies of known secrets. */
  documents<T>(value: T): T {
    const copy = replaceSecrets(value, this.#isSettings, () => REDACTED)
    return mapTexts(copy, text => this.#redactor.text(text), placeFields)
  }

  /**
   * Returns the files that repeat a run. They have the user's references in place of their values, and name the files
   * of `spec.scripts` whose text is secret. `writePath` gets the absolute path of each reference.
   */
  repeating({ testnet, experiment }: Candidate, writePath?: (path: string) => string): Candidate {
    const safe = this.documents({ testnet: withReferences(testnet, writePath), experiment })
    return { ...safe, testnet: withoutRedactedScripts(safe.testnet) }
  }

  /** Returns plain data without secrets. Its names and hashes never change. */
  data<T extends object>(value: T): T {
    return mapTexts(value, text => this.#redactor.text(text), structuralFields)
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
    const inKey = this.#nodesInKey
    return lines.map(line => {
      const { node, text } = line
      if (inKey.has(node) && /^\s*[A-Za-z0-9+/=]+$/.test(text)) return { ...line, text: REDACTED }
      if (/-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----\s*$/.test(text)) inKey.add(node)
      else if (line.source === 'client') inKey.delete(node)
      return { ...line, text: this.#redactor.text(text) }
    })
  }
}

/** Without its text, a script is read from its file. */
function withoutRedactedScripts(testnet: WrittenTestnet): WrittenTestnet {
  const { spec, others } = testnet
  const scripts = spec.scripts?.map(({ text, ...script }) =>
    text === undefined || text.includes(REDACTED) ? script : { ...script, text },
  )
  return {
    ...testnet,
    ...(scripts && { spec: { ...spec, scripts } }),
    ...(others && { others: others.map(withoutRedactedScripts) }),
  }
}
