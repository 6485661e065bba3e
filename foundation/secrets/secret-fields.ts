// Finds the secrets in a document, such as a Testnet or the configuration of a node. A value is secret because of the
// field that holds it: Trellis' own keys and tokens, and the variables, headers and files that the user gives to a
// program. Pure.

import { isLargeInteger } from '../json/exact-json.ts'
import { tryParseJson } from '../json/json.ts'
import { typedDigits } from '../json/typed-number.ts'
import { namesPassword, replacedBy, replaceInArgument, replaceInNodeUrl, replaceUrlSecrets } from './credentials.ts'
import { isOnlyPlaceholders, isOrdinary, isQuantity } from './ordinary-values.ts'
import { isBytes, isProgram, secretsOfField, secretsOfText } from './secret-values.ts'
import { type Replace, replaceKeysOfUrl } from './url-keys.ts'

/** Tells whether the file with this path holds public settings. */
export type IsSettings = (path: string) => boolean
type Fields = Readonly<Record<string, unknown>>

/** All texts in these fields of Trellis' own formats are secret. */
const KEY_FIELDS: ReadonlySet<string> = new Set(['adminToken', 'password', 'privateKey'])
/** The texts in these fields are secret unless they are ordinary. Trellis' own keys and tokens never are. */
const VALUE_FIELDS: ReadonlySet<string> = new Set(['env', 'headers', 'keys', 'token'])
/** These fields hold files by their paths. */
const FILE_FIELDS: ReadonlySet<string> = new Set(['files', 'initial'])

/** Whether a field with this name is meant for keys, variables, headers or files. */
export const isFieldForSecrets = (field: string): boolean =>
  KEY_FIELDS.has(field) || VALUE_FIELDS.has(field) || FILE_FIELDS.has(field)

/** Returns the document with each secret replaced. It shares the parts that do not change. */
export function replaceSecrets<T>(document: T, isSettings: IsSettings, replace: Replace): T {
  const inKey = (text: string): string => (isOnlyPlaceholders(text) ? text : replace(text))
  const inUrls = (text: string): string => replaceUrlSecrets(text, replace)
  const inVariable = (text: string, name: string): string =>
    secretsOfField(name, text).length > 0 ? replace(text) : text

  function inFile(content: unknown, path: string): unknown {
    if (isSettings(path)) return mapStrings(content, inUrls)
    if (typeof content !== 'string') return mapStrings(content, text => (isQuantity(text) ? text : inKey(text)))
    return isProgram(path, content) ? inUrls(content) : inKey(content)
  }

  function inField(owner: Fields, field: string, value: unknown, parent: string): unknown {
    // Generated transactions are public, and a reference only says where a secret is.
    if (field === 'drafts' || isReference(value)) return value
    if (owner.kind === 'Secret' && (field === 'data' || field === 'stringData'))
      return mapStrings(value, text => inKubernetesSecret(text, field, replace))
    if (KEY_FIELDS.has(field) || (field === 'accounts' && parent === 'load')) return mapStrings(value, inKey)
    const holdsFiles = FILE_FIELDS.has(field) || (field === 'changes' && parent === 'setup')
    if (holdsFiles && !Array.isArray(value)) return mapFields(value, (path, content) => inFile(content, path))
    if (VALUE_FIELDS.has(field) && (field !== 'env' || !Array.isArray(value))) return mapStrings(value, inVariable)
    if (typeof value !== 'string') return walk(value, field)
    // A container lists its variables with `name` and `value`.
    if (field === 'value' && parent === 'env') return inVariable(value, String(owner.name))
    if (field === 'text' && parent === 'scripts')
      return secretsOfText(value).length > 0 ? inFile(value, String(owner.path)) : value
    if (field === 'url' && (parent === 'nodes' || parent === 'api')) return replaceInNodeUrl(value, replace)
    // The path of a request continues its URL.
    if ((field === 'get' || field === 'post') && 'url' in owner)
      return replaceKeysOfUrl(inUrls(value), replace, String(owner.url))
    // The body of a request passes a password as a command does.
    const isPassword = (parent === 'body' || parent === 'params') && namesPassword(field)
    return isPassword ? replaceInArgument(value, `--${field}`, replace) : inUrls(value)
  }

  /** `parent` is the name of the field that holds the value. */
  function walk(value: unknown, parent: string): unknown {
    if (!Array.isArray(value)) return mapFields(value, (field, inner) => inField(value as Fields, field, inner, parent))
    return value.map((item, at) =>
      typeof item === 'string' ? replaceInArgument(item, String(value[at - 1]), replace) : walk(item, parent),
    )
  }
  return walk(document, '') as T
}

/** Returns the secret texts of a document, each as a whole. */
export const secretFieldsOf = (document: unknown, isSettings: IsSettings): string[] =>
  replacedBy(replace => replaceSecrets(document, isSettings, replace))

/** Returns the secrets of a document, with the parts of them that a program may print alone. */
export const secretsIn = (document: unknown, isSettings: IsSettings = () => false): string[] => [
  ...new Set(
    secretFieldsOf(document, isSettings).flatMap(text => [
      ...(isOrdinary(text) || /[\s"]/.test(text) ? [] : [text]),
      ...secretsOfText(text),
    ]),
  ),
]

const isReference = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && ('fromEnv' in value || 'fromFile' in value)

/** Replaces the fields of an object or the items of a list. It returns the same value if none changes. */
export function mapFields(value: unknown, replace: (field: string, inner: unknown) => unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  let copy: Record<string, unknown> | undefined
  for (const [field, inner] of Object.entries(value)) {
    const replaced = replace(field, inner)
    if (Object.is(replaced, inner)) continue
    copy ??= Object.assign(Array.isArray(value) ? [] : {}, value) as Record<string, unknown>
    copy[field] = replaced
  }
  return copy ?? value
}

/** `replace` also gets the name of the field that holds each text. A list of bytes counts as one text. */
function mapStrings(value: unknown, replace: (text: string, name: string) => string, name = ''): unknown {
  if (typeof value === 'string' || isBytes(value)) {
    // Only the digits of a typed number can be secret, and never its prefix.
    const text = typeof value === 'string' ? (typedDigits(value) ?? value) : JSON.stringify(value)
    const replaced = replace(text, name)
    return replaced === text ? value : replaced
  }
  return isReference(value) || isLargeInteger(value)
    ? value
    : mapFields(value, (field, inner) => mapStrings(inner, replace, field))
}

/** Replaces one value of a Secret. It also shows `replace` the decoded value, so that `secretsIn` finds that too. */
function inKubernetesSecret(stored: string, field: string, replace: Replace): string {
  const text = field === 'data' ? Buffer.from(stored, 'base64').toString() : stored
  const document = tryParseJson(text)
  // The Secrets of a testnet hold layers of the nodes' configurations, which have public keys too.
  if (typeof document === 'object') replaceSecrets(document, () => true, replace)
  else replace(text)
  return replace(stored)
}
