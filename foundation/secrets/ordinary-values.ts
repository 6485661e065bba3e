// Tells which values are too ordinary to be secrets, wherever they come from. Hiding a port, a path or `info` would
// protect nothing, and would ruin a log. Pure.

/** Any text contains shorter values by chance. */
export const MIN_SECRET_CHARS = 6
/** A few words that are longer than this together may be a password. */
const MAX_WORDS_CHARS = 12
/** A longer value is not examined, and counts as a secret. */
const MAX_ORDINARY_CHARS = 4_096

const PLACEHOLDER = /\{(?:[a-z]+(?:\.[\w.-]+)?|TRELLIS_\w+)\}/g
const WORD = '(?:[A-Z]?[a-z]+|[A-Z]+)'
const WORDS = new RegExp(String.raw`^${WORD}(?:[-_ ](?:${WORD}|\d{1,3}))*$`)
const LEVEL = '(?:trace|debug|info|warn|warning|error|off|none)'
/** Logs are full of these words, so they stay even where one is a password. */
const COMMON_WORD =
  /^(?:default|disabled|enabled|warning|verbose|(?:main|test|dev|local|sim|sig)net|regtest|localhost|development|production|validator|password|secret|postgres|example|ed25519|secp256k1|sha256|x86_64|aarch64)$/i

const QUANTITY =
  /^[-+]?(?:\d{1,9}0*(?:\.\d{1,9})?(?:[a-zµ]{1,6}|[KMGT]i?B?|%)?|\d{10,13}|(?:\d{1,6}(?:ms|[hms])){2,3})$/
const HOST = String.raw`(?:[a-z][a-z\d_-]{0,23}(?:\.[a-z\d-]{1,24}){0,8}|[\d.]{7,15}|\[[\da-f:]{2,39}\])`
const forms = [
  QUANTITY,
  /^0x0*[\da-f]{0,8}0*$/i,
  /^v?\d+\.\d+\.\d+(?:[-+][a-z\d.]{1,16})?$/,
  /^\d{4}-\d\d-\d\d(?:[T ][\d:.]+(?:Z|[-+][\d:]+)?)?$/,
  // Base64 may begin with a slash too, but hardly with a folder's name.
  /^(?:\.{1,2}|~|\/(?:\.?[a-z][a-z\d_.-]{0,23}|Users|Volumes|Library|Applications|__w))(?:\/[\p{L}\d_.@+~ -]*)*$/u,
  /^(?:[a-z][a-z_.-]{0,23}\d{0,3}\/)*[a-z][a-z_-]{0,23}\d{0,3}\.(?:json|toml|ya?ml|txt|hex|key|pem|crt|conf|log|db|sock|ipc|[cm]?[jt]s|sh)$/,
  /^[a-z][a-z_-]{0,23}(?:\/[a-z][a-z_-]{0,23})+\/?$/,
  // These are addresses in a network: with a port, with a scheme, or in a known domain.
  new RegExp(String.raw`^(?:[a-z]+:\/\/)?(?:[\da-f]{40,128}@)?${HOST}?:\d{0,5}\/?$`),
  new RegExp(String.raw`^[a-z]+:\/\/${HOST}?(?::\d{1,5})?(?:\/(?:[a-z][a-z_.-]{0,15}\d?)?)*$`),
  /^(?:[a-z][a-z-]{0,23}\d{0,3}\.)+(?:com|org|net|io|dev|local|internal|example|test|svc)$/,
  /^(?:\d{1,3}\.){3}\d{1,3}(?:\/\d{1,2})?$/,
  // This is an image with a version.
  /^[a-z][a-z\d.-]{0,31}(?:\/[a-z][a-z\d._-]{0,31}){0,3}:(?:latest|v?\d+(?:\.\d+)+(?:-[a-z\d.]{1,16})?)$/,
  // These are addresses of accounts, in Ethereum's hex and in bech32.
  /^(?:0x[\da-fA-F]{40}|(?![\da-f]+$)[a-z]+1[ac-hj-np-z02-9]{38})$/,
  // These are an option without a value, an option of the JVM, a list of switches, and a filter of a log.
  /^(?:--?[a-z][a-z.-]{0,47}\d?|-X(?:X:[\w+=-]{1,48}|[a-z]{2}\d{1,6}[kmgKMG]?))$/,
  /^(?:[a-z_.]{2,32}=(?:\d{1,5}|true|false)(?::|$))+$/,
  new RegExp(String.raw`^[\w*:/.-]{1,48}[=:]${LEVEL}$`),
]

/** Whether the value has nothing but placeholders and punctuation, as `{host}:{port.api}` has. */
export const isOnlyPlaceholders = (value: string): boolean =>
  !/[\p{L}\d]/u.test(value.replace(/0x(?=\{)/g, '').replace(PLACEHOLDER, ''))

/** Whether the value is a number, perhaps with a unit. */
export const isQuantity = (value: string): boolean => QUANTITY.test(value)

/** Whether the value is too short or too common to be searched for in a text. */
export const isCommon = (value: string): boolean => value.length < MIN_SECRET_CHARS || COMMON_WORD.test(value)

/** Whether the value is common, or has a form that no secret has, such as that of a number, a path or an address. */
export function hasOrdinaryForm(value: string): boolean {
  if (value.length > MAX_ORDINARY_CHARS) return false
  const filled = value.replace(PLACEHOLDER, placeholder => (placeholder.startsWith('{port') ? '1' : '{}'))
  const fits = (text: string): boolean => isCommon(text) || forms.some(form => form.test(text))
  return isOnlyPlaceholders(value) || fits(filled.replace(/^\{\}\//, './').replaceAll('{}', 'x'))
}

const isOrdinaryItem = (item: string): boolean =>
  hasOrdinaryForm(item) || (item.length <= MAX_WORDS_CHARS && WORDS.test(item))

/** Whether the value has an ordinary form, is a word or two, or is a list of such values or of options with them. */
export function isOrdinary(value: string): boolean {
  if (isOrdinaryItem(value)) return true
  if (value.length > MAX_ORDINARY_CHARS) return false
  if (value.startsWith('-')) return value.split(/[\s=,]+/).every(isOrdinaryItem)
  if (value.startsWith('/')) return value.split(':').every(hasOrdinaryForm)
  return value.includes(',') && value.split(/, ?/).every(item => /^[\w*{/.]/.test(item) && isOrdinaryItem(item))
}
