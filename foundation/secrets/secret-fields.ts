// Finds the secrets that are written in a document: by the name of a field, variable or option, and in URLs. Pure.
// A name is *certain* if its value is always a secret, such as `password`. It is *suspect* if that depends on the
// value, as with `token`.

import { tryParseJson } from '../json/json.ts'
import { replaceKeysOfUrl, replaceUrlKeys } from './url-keys.ts'

/** The value of such a name is a secret, however short. */
const CERTAIN_NAME =
  /(password|passwd|passphrase|(^|[-_.]|rpc)pass|[-_.]pwd?|secret|mnemonic|authorization|(api|access|admin|auth|bearer|secret|priv|private)[-_.]?(key|token))s?$/i
const PASSWORD_WORD = /passw|passphrase|mnemonic/i
/** These words have other meanings too: a token may be a currency, and a key the name of an account. */
const SUSPECT_WORD =
  'token|secret|passw|passphrase|credential|mnemonic|cookie|key|jwt|auth(?![a-z])|seed(?![a-z]|[-_.]?(?:node|mode))'
const SUSPECT_NAME = new RegExp(`(${SUSPECT_WORD})(?!ring|store)`, 'i')
const PUBLIC_NAME =
  /(pub(lic)?[-_.]?keys?|file|path|dir|name|denom|type|algo|addr|address|(?<!secret.)url|ttl|interval|version)$/i
const MIN_KEY_CHARS = 16

/** Values that only say where a secret is, or that there is none. The files need them to run again. */
const references = [
  /^(true|false|null|)$/,
  /^(\.\.?|~)\/|^(\/[a-z0-9_.-]+){2,}$/,
  /^[\w./-]+\.(hex|json|key|pem|txt|toml|ya?ml|jwt|env|dat)$/,
  // A placeholder, or a variable or a command of a shell.
  /\{(password|key|validator|home|name|index|host|port|id|chain|peers?|members?|TRELLIS_\w+)(\.[\w.-]+)?\}/,
  /\$\{\w+\}|^\$([A-Z_][A-Z\d_]*$|\()/,
]
/** If a name is only suspect, these values do not count as secrets: words, amounts, addresses and denominations. */
const plainValues = [
  /^[a-z]{3,}([A-Z][a-z]{2,}){1,2}$/,
  /^(?=.{1,15}$)([A-Z]+|[A-Z]?[a-z]+([-_][a-z]+)*)(-\d{1,3})?$/,
  /^(\d{1,6}0*[a-z]{0,8}|0x[\da-fA-F]{40}|(?![\da-f]+$)[a-z]+1[ac-hj-np-z02-9]{38}|(ibc|factory)\/.+)$/,
]

const NAME = String.raw`[\w.-]{0,64}(?:${SUSPECT_WORD}|pass|authorization)[\w.-]{0,32}`
const QUOTED = String.raw`"[^"\n]*"|'[^'\n]*'`
/** These match the assignment of a secret. Each captures the name, the separator and the value. */
export const assignmentPatterns = [
  // An option in a line for a shell.
  String.raw`(?<!\S)(-${NAME})([= ])(${QUOTED}|[^\s"'-][^\s"']*(?<!;))`,
  // A variable, or a parameter of a URL or of a connection string.
  String.raw`(?<![\w.-])(?!-)(${NAME})(=)([^\s"'&;=][^\s"'&;]*)`,
  // A setting in JSON or TOML. There a `key` alone is usually public.
  String.raw`(?<![\w.-])(?!-|key\b)(${NAME})("? ?[=:] ?)(${QUOTED})`,
  // An HTTP header, or a line of a YAML or INI file.
  String.raw`(?<=^ {0,32}|["'])(?!key\b)(${NAME})(: (?:Bearer |Basic )?| = )([^\s"'(){[,;|]+)(?=$|["'])`,
].map(pattern => new RegExp(pattern, 'gim'))

/**
 * These capture the user and the password in a URL and in curl's `-u`. A port that is followed by a list of `ID@HOST`
 * is not a password.
 */
const URL_PASSWORD = /(:\/\/[^\s:/@"]{0,256}:)(?!\d+[,;?])([^\s/"]{1,1024})(?=@)/g
const USER_PASSWORD = /((?<!\S)(?:-u |--user[= ])["']?[a-z][\w.@-]{0,256}:)([^\s"']+)/gi

/** Returns the text that replaces a secret. `isSuspect` is true if its name only suggests that it is a secret. */
type Replace = (text: string, isSuspect?: boolean) => string

/** Returns a copy of a value in which each secret text is what `replace` returns for it. */
export const replaceSecrets = <T>(value: T, replace: Replace): T => walk(value, '', replace) as T

/** Returns every secret text of a value, such as a configuration or an object of a cluster. */
export function secretsIn(value: unknown): string[] {
  const found = new Set<string>()
  replaceSecrets(value, text => {
    found.add(text)
    return text
  })
  return [...found]
}

/** Replaces the password and the key of an API in each URL of a text. */
export function replaceUrlSecrets(text: string, replace: Replace): string {
  const rest = text.replace(URL_PASSWORD, (_, user, password) => user + replaceByName('password', password, replace))
  return replaceUrlKeys(rest, replace)
}

/**
 * Whether a field of any object may be secret. Those with the name `key` or `seed` are not, nor are the keys of labels.
 */
const isSecretField = (name: string): boolean =>
  CERTAIN_NAME.test(name) ||
  (/(token|credential|.seed|.(?<!topology|label)key)s?$/i.test(name) && !/seeds$/i.test(name))

/** Returns a copy of the value with its secrets replaced. `parent` is the name of the field that holds the value. */
function walk(value: unknown, parent: string, replace: Replace): unknown {
  if (typeof value === 'string') return replaceInText(value, replace)
  if (Array.isArray(value))
    return value.map((item, at) =>
      typeof item === 'string'
        ? inArgument(
            isSecretField(parent) ? replaceByName(parent, item, replace) : item,
            String(value[at - 1]),
            replace,
          )
        : walk(item, parent, replace),
    )
  if (typeof value !== 'object' || value === null) return value
  const { kind, name } = value as Record<string, unknown>
  const inField = (field: string, inner: unknown): unknown => {
    if (kind === 'Secret' && (field === 'data' || field === 'stringData')) return inSecret(inner, field, replace)
    // Generated transactions are public, whatever their fields are called.
    if (field === 'drafts') return inner
    // These are the keys of a node, those of CometBFT, and the accounts from which a load node spends.
    if (field === 'keys' || field === 'priv_key' || (field === 'accounts' && parent === 'load'))
      return replaceAsKeys(inner, replace)
    if (typeof inner !== 'string' && typeof inner !== 'number') return walk(inner, field, replace)
    // A container lists its variables with `name` and `value`.
    const label = field === 'value' && typeof name === 'string' ? name : field
    const isNamed = parent === 'env' || parent === 'headers' || isSecretField(label)
    const text = String(inner)
    // The path of a request continues its URL.
    if ((field === 'get' || field === 'post') && 'url' in value)
      return replaceKeysOfUrl(replaceInText(text, replace), replace, String(value.url))
    const rest = isNamed ? replaceByName(label, text, replace) : text
    const replaced = parent === 'files' ? inFile(rest, replace) : replaceInText(rest, replace)
    return replaced === text ? inner : replaced
  }
  return Object.fromEntries(Object.entries(value).map(([field, inner]) => [field, inField(field, inner)]))
}

/** Replaces the value of a field, variable or option if its name marks it as a secret. */
function replaceByName(name: string, value: string, replace: Replace): string {
  if (references.some(form => form.test(value))) return value
  if (CERTAIN_NAME.test(name) || (PASSWORD_WORD.test(name) && !PUBLIC_NAME.test(name))) return replace(value)
  // This is the key of an entry, as in a transaction for a key-value store.
  if (name === 'key' && value.length < MIN_KEY_CHARS) return value
  const isSuspect = SUSPECT_NAME.test(name) && !PUBLIC_NAME.test(name) && !plainValues.some(form => form.test(value))
  return isSuspect ? replace(value, true) : value
}

/**
 * Replaces the secrets in one argument of a command. `before` is the previous argument, which may be the name of
 * its option.
 */
function inArgument(word: string, before: string, replace: Replace): string {
  const [, option, value = ''] = /^(-[\w.-]+)=(.*)$/s.exec(word) ?? []
  if (option) return replaceInText(`${option}=${replaceByName(option, value, replace)}`, replace)
  if (before === '-u' || before === '--user') return replaceInText(`-u ${word}`, replace).slice('-u '.length)
  return replaceInText(
    /^-[\w.-]+$/.test(before) && !word.startsWith('-') ? replaceByName(before, word, replace) : word,
    replace,
  )
}

/** Replaces the secrets in free text: in URLs, in assignments such as `token=...`, and after curl's `-u`. */
function replaceInText(text: string, replace: Replace): string {
  const inAssignment = (_: string, name: string, sign: string, written: string): string => {
    const [, quote = '', value = written] = /^(["'])(.*)\1$/s.exec(written) ?? []
    return name + sign + quote + replaceByName(name, value, replace) + quote
  }
  return assignmentPatterns
    .reduce((rest, pattern) => rest.replace(pattern, inAssignment), replaceUrlSecrets(text, replace))
    .replace(USER_PASSWORD, (_, user, password) => user + replaceByName('password', password, replace))
}

/** Replaces the secrets in the text of a client's file, which may be a JSON document with secret fields. */
function inFile(text: string, replace: Replace): string {
  const document = tryParseJson(text)
  if (typeof document !== 'object') return replaceInText(text, replace)
  return secretsIn(document).length === 0 ? text : JSON.stringify(walk(document, '', replace))
}

/** Returns a copy of the value in which every string, at any depth, is treated as if its field were named `key`. */
function replaceAsKeys(value: unknown, replace: Replace): unknown {
  if (typeof value === 'string') return replaceByName('key', value, replace)
  if (Array.isArray(value)) return value.map(item => replaceAsKeys(item, replace))
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([field, inner]) => [field, replaceAsKeys(inner, replace)]))
}

/**
 * Replaces each value of a Kubernetes Secret. It also calls `replace` with the decoded value and with the secrets
 * inside that, so that `secretsIn` finds those too.
 */
function inSecret(data: unknown, field: string, replace: Replace): unknown {
  return Object.fromEntries(
    Object.entries((data ?? {}) as Record<string, string>).map(([name, stored]) => {
      const read = field === 'data' ? Buffer.from(stored, 'base64').toString('utf8') : stored
      replaceAsKeys(tryParseJson(read), replace)
      replaceInText(read, replace)
      replace(read)
      return [name, replace(stored)]
    }),
  )
}
