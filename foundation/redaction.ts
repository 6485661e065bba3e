// Removes secrets from files and output: the values of secret fields, and every copy of them in other text. Pure.
import { tryParseJson } from './json.ts'

export const REDACTED = '(redacted)'
/** Shorter secrets are redacted only in their fields: replaced everywhere, they would also hit words of logs. */
const MIN_LITERAL_CHARS = 16
/** Fields that are secret in every object. `seed`: all keys of a testnet derive from it. */
const secretField =
  /^(seed|token|adminToken|bearerToken|password|passphrase|secret|secretKey|privateKey|authorization)$/i
/** Fields below which every text is secret: a node's keys, those of CometBFT, and the accounts that a load node spends from. */
const secretBranch = (name: string, parent: string): boolean =>
  name === 'keys' || name === 'priv_key' || (name === 'accounts' && parent === 'load')
const secretVariable = /TOKEN|SECRET|PASSWORD|CREDENTIAL|MNEMONIC|(?<!PUB|PUBLIC)_KEY$|PRIVATE_KEY/i
/** Options of commands whose value is secret, such as `--private-key`. */
const OPTION = '--?[\\w.-]{0,64}(?:(?<!pub|public[-_.]?)key|keyhex|secret|token|password|rpcpass|mnemonic)'
const secretOption = new RegExp(`^${OPTION}$`, 'i')
/** The same with its value in one text: `--key=VALUE`, or a line for a shell. A placeholder or an option is no value. */
const optionWithValue = new RegExp(`(?<=(?:^|\\s)${OPTION}(?:=| ))(?:"[^"]*"|'[^']*'|[^\\s{-]\\S*)`, 'gi')
/** Secrets that are recognized by their form. */
const bearer = /\b(Bearer|Basic)[ \t]+[A-Za-z0-9._~+/=-]{8,}/gi
const pem = /-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z0-9 ]*PRIVATE KEY-----|$)/g
const run = /[A-Za-z0-9+/=_-]{16,}/g

/** `field` is given for a field that is secret by its own name. */
type Visit = (text: string, field?: string) => unknown

/** Returns a copy of a value in which each secret text is what `replace` returns for it. */
export const replaceSecrets = (value: unknown, replace: Visit): unknown => walk(value, '', '', replace)

/** Every secret text of a value: a configuration, or an object of a cluster. */
export function secretsIn(value: unknown): string[] {
  const found: string[] = []
  replaceSecrets(value, text => found.push(text))
  return found
}

/** Redacts secret fields, and the texts that it has learned. */
export class Redactor {
  readonly #known = new Set<string>()
  readonly #lengths = new Set<number>()
  /** Secrets with other characters than keys have. */
  readonly #phrases: string[] = []

  /** Call it before redacting anything that may repeat these secrets. */
  learn(secrets: Iterable<string>): void {
    for (const secret of secrets) {
      if (secret.length < MIN_LITERAL_CHARS || this.#known.has(secret)) continue
      this.#known.add(secret)
      if (/^[A-Za-z0-9+/=_-]+$/.test(secret)) this.#lengths.add(secret.length)
      else this.#phrases.push(secret)
    }
  }

  /** A copy without secrets, and without managedFields and the last-applied annotation, which repeat the object. */
  value(value: unknown): unknown {
    const copy = replaceSecrets(value, () => REDACTED)
    return JSON.parse(this.text(JSON.stringify(copy ?? null)))
  }

  text(text: string): string {
    let result = text.replace(pem, REDACTED).replace(bearer, (all, scheme: string) =>
      // As in "basic validation failed".
      /^[Bb]asic [A-Z]?[a-z]+\.?$/.test(all) ? all : `${scheme} ${REDACTED}`,
    )
    for (const phrase of this.#phrases) {
      result = result.replaceAll(phrase, REDACTED)
      // As it is escaped in JSON.
      result = result.replaceAll(JSON.stringify(phrase).slice(1, -1), REDACTED)
    }
    return this.#lengths.size === 0 ? result : result.replace(run, word => this.#word(word))
  }

  #word(word: string): string {
    if (this.#known.has(word)) return REDACTED
    for (const length of this.#lengths)
      for (let at = 0; at + length <= word.length; at++)
        if (this.#known.has(word.slice(at, at + length)))
          return this.#word(word.slice(0, at)) + REDACTED + this.#word(word.slice(at + length))
    return word
  }
}

/** A copy with every secret text replaced by what `visit` gives for it. */
function walk(value: unknown, name: string, parent: string, visit: Visit): unknown {
  if (Array.isArray(value))
    return value.map((item, at) =>
      typeof item === 'string' ? ofArgument(item, value[at - 1], visit) : walk(item, name, parent, visit),
    )
  if (typeof value !== 'object' || value === null) return value
  const object = value as Record<string, unknown>
  const isSecret = object.kind === 'Secret'
  const copy: Record<string, unknown> = {}
  for (const [field, inner] of Object.entries(object)) {
    if (field === 'managedFields' || field === 'kubectl.kubernetes.io/last-applied-configuration') continue
    if (isSecret && (field === 'data' || field === 'stringData')) copy[field] = ofSecret(inner, field, visit)
    else if (secretBranch(field, name)) copy[field] = everyText(inner, visit)
    else if (isText(inner) && (secretField.test(field) || isVariable(object, field, name)))
      copy[field] = ofField(inner, field, visit)
    else if (name === 'files' && typeof inner === 'string') copy[field] = ofFile(inner, visit)
    else copy[field] = walk(inner, field, name, visit)
  }
  return copy
}

/** A number that `visit` leaves as it is stays a number. */
function ofField(value: unknown, field: string, visit: Visit): unknown {
  const replaced = visit(String(value), field)
  return replaced === String(value) ? value : replaced
}

const isText = (value: unknown): boolean => (typeof value === 'string' && value !== '') || typeof value === 'number'

/** An environment variable whose name says what it is: in the list of a container, or in the map of a client. */
const isVariable = (object: Record<string, unknown>, field: string, name: string): boolean =>
  field === 'value' && typeof object.name === 'string'
    ? secretVariable.test(object.name)
    : name === 'env' && secretVariable.test(field)

function ofArgument(word: string, before: unknown, visit: Visit): unknown {
  if (typeof before === 'string' && secretOption.test(before) && /^[^{-]/.test(word)) return visit(word)
  return word.replace(optionWithValue, value => {
    const bare = value.replace(/^(["'])(.*)\1$/, '$2')
    const replaced = visit(bare)
    return replaced === bare ? value : String(replaced)
  })
}

/** A client's file is text, and may be a JSON document with secret fields. */
function ofFile(text: string, visit: Visit): string {
  const document = tryParseJson(text)
  return secretsIn(document).length === 0 ? text : JSON.stringify(walk(document, '', '', visit))
}

function everyText(value: unknown, visit: Visit): unknown {
  if (typeof value === 'string') return value === '' ? value : visit(value)
  if (Array.isArray(value)) return value.map(item => everyText(item, visit))
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([field, inner]) => [field, everyText(inner, visit)]))
}

/** The values of a Secret: as stored, decoded, and every text of a JSON document in one of them. */
function ofSecret(data: unknown, field: string, visit: Visit): unknown {
  const entries = Object.entries((data ?? {}) as Record<string, unknown>)
  return Object.fromEntries(
    entries.map(([name, value]) => {
      const stored = String(value)
      const read = field === 'data' ? Buffer.from(stored, 'base64').toString('utf8') : stored
      everyText(tryParseJson(read), visit)
      visit(read)
      return [name, visit(stored)]
    }),
  )
}
