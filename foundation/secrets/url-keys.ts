// Finds API keys in URLs by their form, so that they can be redacted. Providers of hosted RPC nodes put the key into
// the path, the query, the user name or the host name. Pure.

/** Returns the text that takes the place of a secret. */
export type Replace = (secret: string) => string

/** These match a URL, also with the escapes of JSON, and a versioned path after a bare host or after a variable. */
const URLS = [
  String.raw`\b(?:http|ws|grpc)s?:\\?/\\?/[^\s"'<>]+`,
  String.raw`/(?<=(?:\.[a-z]{2,12}|:\d{2,5}|\}|\$\w{1,64})/)(?:ws/)?v\d/[^\s"'<>]+`,
]
const URL_PATTERN = new RegExp(URLS.join('|'), 'gi')

/**
 * Matches a part of a URL that is long enough to be a key. It may have dots, as a JWT does. The name of a parameter
 * does not match.
 */
const LONG_PART = /(?<=[/=?&:])[\w%+~.-]{16,4096}(?<!\.)(?![\w%+~-]|\.\w|=[^=&])/g
const MIN_KEY_CHARS = 16
const FILE_EXTENSION = /\.[a-z][a-z\d]{1,6}$/
/** Most providers make keys of 128 bits, which is too short for a hash or an address. */
const USUAL_KEY = /^(0x)?[\da-f]{8}(-?[\da-f]{4}){3}-?[\da-f]{12}$/i
const ESCAPE = /%[\da-f]{2}/gi
/** This matches all that precedes the host, and the host without its last label. */
const HOST = /(:\\?\/\\?\/(?:[^/@?,]*@)?)([\w.-]+)(?=\.)/g
/** The names that clouds give to machines have dashes. */
const LONG_LABEL = /^[a-z\d]{26,63}$/i
/** The value of a parameter for a key, if it is too short for `LONG_PART` and has no placeholder. */
const SHORT_VALUE = /(?<=[?&](?:api[-_]?)?key=)[\w%+~./-]{1,15}(?<![./])(?![\w%+~{$-]|\.\w)/gi
/** A provider has TLS, and a domain or an address other than that of loopback. */
const PROVIDER = /^(?:http|ws|grpc)s:\\?\/\\?\/(?!127\.)[^/?]*\.\w+(?:[:/?\\]|$)/i
/** What follows such a word is the name of public data. */
const AFTER_PUBLIC_WORD =
  /[/?&_-](hash|tx|txid|transaction|block|header|root|addr|address|account|balance|validator|pubkey|data|ipfs|p2p|commit|blob|sha256)(e?s)?\\?[/=:]$/i
const PUBLIC_WORD_CHARS = 20
/** Hashes and addresses, in the hex of Ethereum and in bech32. */
const CHAIN_VALUE = /^(0x[\da-fA-F]+|(?![\da-f]+$)[a-z]+1[ac-hj-np-z02-9]{38,})$/
/** A word in lower, upper or camel case, a version, or a short number. */
const WORD = /^(([a-z]{0,21}|[A-Z]{1,12}|[a-z]*([A-Z][a-z]{2,}|By|Of|At|Id|Tx)+V?)\d{0,4}|v\d[a-z]+\d)$/
/** Words with a digit are a name only up to this length, because people also make keys in that way. */
const MAX_NAME_CHARS = 23

/** Tells whether a part of a URL consists only of ordinary words, as `latest-block_v2` does. */
const isWords = (part: string): boolean =>
  part
    .replace(ESCAPE, '+')
    .split(/[-_+./]/)
    .every(word => WORD.test(word))

/** Tells whether a part of a URL looks random: it is long, and is neither a hash, an address, a number nor words. */
function isKey(part: string): boolean {
  if (part.length < MIN_KEY_CHARS || CHAIN_VALUE.test(part) || /^\d+$/.test(part)) return false
  const words = part.replace(ESCAPE, '+')
  if (words.length > MAX_NAME_CHARS && /\d/.test(words.replace(/V\d$/, ''))) return true
  return !isWords(part)
}

/** Returns whether a part of a URL has a key. `before` is the text that precedes it. */
function hasKey(part: string, before: string): boolean {
  if (USUAL_KEY.test(part)) return true
  return !AFTER_PUBLIC_WORD.test(before) && !FILE_EXTENSION.test(part) && part.split('.').some(isKey)
}

const isKeyLabel = (label: string): boolean => USUAL_KEY.test(label) || (LONG_LABEL.test(label) && isKey(label))

/** Tells whether the value of `?key=` looks like the name of an entry in a node's store, and not like an API key. */
const isEntryName = (value: string): boolean => isWords(value) || CHAIN_VALUE.test(value) || /^\d+$/.test(value)

/** Replaces the keys in one URL, or in a path and query that continue the URL `base`. */
export const replaceKeysOfUrl = (url: string, replace: Replace, base = url): string =>
  url
    .replace(SHORT_VALUE, value => (PROVIDER.test(base) || !isEntryName(value) ? replace(value) : value))
    .replace(LONG_PART, (part, at: number) => {
      const before = url.slice(Math.max(0, at - PUBLIC_WORD_CHARS), at)
      const isHost = /:\\?\/\\?\/$/.test(before) && !/^(:[^/@]*)?@/.test(url.slice(at + part.length))
      return !isHost && hasKey(part, before) ? replace(part) : part
    })
    .replace(HOST, (_, before: string, host: string) => {
      const labels = host.split('.').map(label => (isKeyLabel(label) ? replace(label) : label))
      return before + labels.join('.')
    })

/** Replaces the keys in each URL of a text. */
export const replaceUrlKeys = (text: string, replace: Replace): string =>
  text.includes('/') ? text.replace(URL_PATTERN, url => replaceKeysOfUrl(url, replace)) : text
