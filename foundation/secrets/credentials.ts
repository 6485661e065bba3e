// Finds credentials in URLs and in commands. These have no origin that would tell them from the text around them, so
// they are recognized by their form. Pure.

import { hasOrdinaryForm, isOrdinary, MIN_SECRET_CHARS } from './ordinary-values.ts'
import { type Replace, replaceUrlKeys } from './url-keys.ts'

/** This captures the user and the password. A port that is followed by a list of `ID@HOST` is not a password. */
const URL_PASSWORD = /(:\/\/[^\s:/@"]{0,256}:)(?!\d+[,;?])([^\s/"]{1,1024})(?=@)/g
/** The same without a scheme, as in `user:password@tcp(db:3306)`. */
const DSN_PASSWORD = /^([\w.-]{1,256}:)(?!\/\/|\d+[,;?])(\S{1,1024})(?=@)/g
/** The same in curl's `-u`. */
const USER_PASSWORD = /((?<!\S)(?:-u |--user[= ])["']?[a-z][\w.@-]{0,256}:)([^\s"']+)/gi

/** The name of an option, variable or header by which a command takes a password. */
const PASSWORD_NAME = String.raw`[\w.-]{0,64}?(?:pass(?:word|wd|phrase)?|secret|mnemonic|authorization|(?:api|access|auth|private)[-_.]?(?:key|token))`
/** The same for a name with other meanings too: a token may be a currency, and a key the name of an account. */
const KEY_NAME = String.raw`[\w.-]{0,64}?(?:(?<!pub|pub[-_.]|public|public[-_.])key(?:hex)?|token|jwt|auth|seed)`
const VALUE = String.raw`"[^"\n]*"|'[^'\n]*'|[^\s"'&;=-][^\s"'&;]*`
const NAME = `(?:(${PASSWORD_NAME})|${KEY_NAME})`
const OPTION = new RegExp(`^${NAME}[= ]$`, 'i')
const ASSIGNMENT = new RegExp(
  String.raw`(?<![\w.-])(?:(?=-)|(?=[\w.-]{1,80}[=:]))${NAME}(=| |: (?:Bearer |Basic )?)(${VALUE})`,
  'gi',
)
/** Such a value only says where a secret is: in a placeholder, or in a variable or a command of a shell. */
const INDIRECT = /\{(?:[a-z]+(?:\.[\w.-]+)?|TRELLIS_\w+)\}|\$\{\w+\}|^\$(?:[A-Z_\d]+$|\()|^(?:true|false|)$|^\.{0,2}\//

const replacePassword = (text: string, pattern: RegExp, replace: Replace): string =>
  text.replace(pattern, (whole, user, password) => (INDIRECT.test(password) ? whole : user + replace(password)))

/** Replaces the password and the key of an API in each URL of a text. */
export const replaceUrlSecrets = (text: string, replace: Replace): string =>
  text.includes('/') ? replaceUrlKeys(replacePassword(text, URL_PASSWORD, replace), replace) : text

/** Replaces the password in a connection string, with or without a scheme. */
export const replaceDsnSecrets = (text: string, replace: Replace): string =>
  replacePassword(replaceUrlSecrets(text, replace), DSN_PASSWORD, replace)

/**
 * Replaces the credentials in one word of a command, which may be a whole line for a shell. `before` is the previous
 * word, which may be the option that this word belongs to.
 */
export function replaceInArgument(word: string, before: string, replace: Replace): string {
  const [, option, value = word] = /^(-[\w.-]+=)(.*)$/s.exec(word) ?? []
  const name = option ?? (/^-[\w.-]+$/.test(before) && !word.startsWith('-') ? `${before} ` : '')
  const [matched, password] = OPTION.exec(name) ?? []
  if (matched && isCredential(value, password)) return (option ?? '') + replace(value)
  if (name === '-u ' || name === '--user ')
    return replacePassword(name + word, USER_PASSWORD, replace).slice(name.length)
  return replacePassword(replaceUrlSecrets(word, replace), USER_PASSWORD, replace).replace(
    ASSIGNMENT,
    (whole: string, password: string | undefined, _sign: string, written: string) => {
      const [, quote = '', value = written] = /^(["'])(.*)\1$/s.exec(written) ?? []
      return isCredential(value, password) ? whole.slice(0, -written.length) + quote + replace(value) + quote : whole
    },
  )
}

const PASSWORD = new RegExp(`^${PASSWORD_NAME}$`, 'i')

export const namesPassword = (name: string): boolean => PASSWORD.test(name)

const CREDENTIAL_LINE = new RegExp(`${NAME}s?(?![a-z])|@|://`, 'i')

/** Whether a value may be a credential, because the text around it has such a name, a login or a URL. */
export const mayHaveCredential = (line: string): boolean => CREDENTIAL_LINE.test(line)

/** Whether a plain word is given as a password, as in `DB_PASSWORD=swordfish`. Elsewhere it would be ordinary. */
export const isPasswordWord = (name: string, value: string): boolean =>
  namesPassword(name) && /^[\p{L}\d_-]+$/u.test(value) && !/^(?:true|false)$/.test(value)

/** Whether the value of an option is secret. That of a `password` is, even if it is a word. */
function isCredential(value: string, password: string | undefined): boolean {
  if (INDIRECT.test(value)) return false
  return password ? !(value.includes('.') && hasOrdinaryForm(value)) : !isOrdinary(value)
}

/** A segment of a path or a label of a host that has only words, numbers and placeholders. */
const NAME_IN_URL =
  /^(?:(?:[a-z]{1,20}|[A-Z]{1,8}|[A-Z]?[a-z]{2,20}(?:[A-Z][a-z]{2,})*)\d{0,2}|\d{1,6}|v\d[a-z]+\d|\{[\w.]+\}|)$/
const hasOnlyNames = (part: string): boolean =>
  part.length < MIN_SECRET_CHARS || part.split(/[-_.]/).every(it => NAME_IN_URL.test(it))

/**
 * Replaces what may be a key in the URL at which Trellis reads a node: the password or a lone user, the values of the
 * query, and whatever is not a word in the host and the path.
 */
export function replaceInNodeUrl(url: string, replace: Replace): string {
  const [, scheme, login, host = '', port = '', path = '', query = ''] =
    /^(\w+:\/\/)(?:([^/?]*)@)?([^/?:]*)([^/?]*)([^?]*)(.*)$/s.exec(url) ?? []
  if (!scheme) return replaceUrlSecrets(url, replace)
  const unlessIndirect = (value: string): string => (INDIRECT.test(value) ? value : replace(value))
  const unlessNames = (part: string): string => (hasOnlyNames(part) ? part : replace(part))
  const inParameter = (whole: string, name: string, value: string): string => {
    if (/^\d$/.test(value) || INDIRECT.test(value)) return whole
    // A value that is too short to be searched for is found together with its name.
    return value.length < MIN_SECRET_CHARS ? replace(whole) : name + replace(value)
  }
  return [
    scheme,
    login === undefined ? '' : `${login.replace(/(?<=^[^:]*:).+|^[^:]+(?=:?$)/s, unlessIndirect)}@`,
    host.replace(/[^.]+(?=\.)/g, unlessNames),
    port,
    path.replace(/[^/]+/g, unlessNames),
    query.replace(/([^?&=]+=)([^&]+)/g, inParameter),
  ].join('')
}

/** Returns the texts that `replaceIn` would replace. */
export function replacedBy(replaceIn: (replace: Replace) => unknown): string[] {
  const found = new Set<string>()
  replaceIn(secret => {
    found.add(secret)
    return secret
  })
  return [...found]
}
