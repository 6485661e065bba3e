// Keeps tokens, keys and the user's secrets out of all that a run leaves. Pure.

import type { LogLine } from '../../api/log-line.ts'
import { placeholdersIn } from '../../api/placeholders.ts'
import type { Testnet } from '../../api/testnet.ts'
import type { Candidate } from '../../chaos/explore/candidate.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { REDACTED, Redactor, replaceSecrets, secretsIn } from '../../foundation/redaction.ts'
import { expand } from '../../testnet/expand.ts'
import { clientKeys } from '../dump/client-keys.ts'
import { isRelativeWord } from '../local/programs.ts'

/** The bytes of a key whose base64 does not depend on what follows them, such as the public key. */
const BASE64_BYTES = 30

/** Returns the private keys and the password that derive from the seed of a testnet, in hex and base64, and the seed itself. */
export function keysOfTestnet(testnet: Testnet): string[] {
  const { nodes, canaries } = expand(testnet)
  const keys = [
    ...clientKeys(testnet),
    ...nodes.flatMap(({ keys }) => [keys.network, keys.validator ?? '']),
    ...canaries.map(({ seed }) => seed),
  ]
  const inBase64 = keys.map(key => Buffer.from(key, 'hex').subarray(0, BASE64_BYTES).toString('base64'))
  return [...keys, ...inBase64, secretSeedOf(testnet)]
}

/** Returns the seed, or nothing if the name gives it away. The redactor ignores one that is short enough to be guessed. */
export function secretSeedOf({ metadata, spec }: Candidate['testnet']): string {
  const seed = String(spec.seed ?? '')
  return metadata.name.startsWith(seed) ? '' : seed
}

/** Returns the functions that put numbers in place of the secrets of `files` in any plain data, and the secrets back. */
export function numberedSecrets(files: unknown) {
  const secrets = [...new Set(secretsIn(files))].filter(text => text.length >= 16 || SHORT_SECRET.test(text))
  const longestFirst = secrets.toSorted((a, b) => b.length - a.length).map(text => RegExp.escape(text))
  const replacing =
    (pattern: RegExp, by: (found: string, number: string) => string) =>
    <T>(value: T): T =>
      JSON.parse(JSON.stringify(value), (_, each) => (typeof each === 'string' ? each.replace(pattern, by) : each))
  return {
    hide: replacing(new RegExp(longestFirst.join('|') || '(?!)', 'g'), found => `(secret ${secrets.indexOf(found)})`),
    restore: replacing(/\(secret (\d+)\)/g, (found, number) => secrets[Number(number)] ?? found),
  }
}

/** The name of a file with an extension, such as `jwt.hex`. */
const FILE = /^[\w./-]+\.[a-z]{2,5}$/

/** Whether the text of a secret field must stay, so that the files run again: it only says where the secret is, or it is a seed. */
const isHarmless = (text: string, field?: string): boolean =>
  field === 'seed' || isRelativeWord(text) || FILE.test(text) || placeholdersIn(text).length > 0

/** A secret that is too short for the redactor, but neither a word nor a number, such as `hunter2`. */
const SHORT_SECRET = /^(?=.*[a-z])(?=.*[^a-z])\S{6,15}$/i

export class RunSecrets {
  readonly #redactor = new Redactor()
  readonly #short = new Set<string>()

  /** Learns the secrets that are written in the files that were run, and the others. */
  constructor(documents: Candidate, others: readonly string[] = []) {
    this.#redactor.learn(others)
    this.documents(documents)
  }

  /** Returns a copy without secrets. The value of a field, variable or option with the name of a secret is one, however short. */
  documents<T>(value: T): T {
    const copy = replaceSecrets(value, (text, field) => {
      if (isHarmless(text, field)) return text
      this.#redactor.learn([text])
      if (SHORT_SECRET.test(text)) this.#short.add(text)
      return REDACTED
    })
    return this.texts(copy as T)
  }

  /** Returns a copy of plain data without secrets in any of its texts. */
  texts<T>(value: T): T {
    const redacted = this.#redactEach()
    return JSON.parse(JSON.stringify(value, (_, each) => (typeof each === 'string' ? redacted(each) : each)))
  }

  /** Returns the record without secrets. Samples that have none are not copied, because those of a large run share their long lists. */
  record(record: RunRecord): RunRecord {
    const rest = this.texts({ ...record, samples: [], experiment: this.documents(record.experiment) })
    const redacted = this.#redactEach()
    const lists = new Map<unknown, boolean>()
    const hasSecret = (value: unknown): boolean => {
      if (typeof value === 'string') return redacted(value) !== value
      if (Array.isArray(value)) return lists.getOrInsertComputed(value, () => value.some(hasSecret))
      return typeof value === 'object' && value !== null && Object.values(value).some(hasSecret)
    }
    return { ...rest, samples: record.samples.map(sample => (hasSecret(sample) ? this.texts(sample) : sample)) }
  }

  /** Returns the function that redacts one text. It remembers them, because a record repeats each hash hundreds of times. */
  #redactEach(): (text: string) => string {
    // In a single word a short secret may be a part of a name or a hash by chance.
    const redacted = (text: string): string => (/\s/.test(text) ? this.#prose(text) : this.#redactor.text(text))
    const known = new Map<string, string>()
    return text => known.getOrInsertComputed(text, redacted)
  }

  logs(lines: readonly LogLine[]): LogLine[] {
    // A key in PEM takes several lines, and the redactor recognizes only its first.
    const inKey = new Set<string>()
    return lines.map(line => {
      const { node, text } = line
      if (inKey.has(node) && /^\s*[A-Za-z0-9+/=]+$/.test(text)) return { ...line, text: REDACTED }
      if (/-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----\s*$/.test(text)) inKey.add(node)
      else if (line.source === 'client') inKey.delete(node)
      return { ...line, text: this.#prose(text) }
    })
  }

  #prose(text: string): string {
    return this.#short.values().reduce((rest, secret) => rest.replaceAll(secret, REDACTED), this.#redactor.text(text))
  }
}
