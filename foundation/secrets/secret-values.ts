// Splits what comes from a secret origin, such as a variable or a file, into the texts that a program may print of it:
// the whole value, a line, a field or a password within it. Ordinary values are left out. Pure.

import { isUtf8 } from 'node:buffer'
import { tryParseJson } from '../json/json.ts'
import {
  isPasswordWord,
  replaceDsnSecrets,
  replacedBy,
  replaceInArgument,
  replaceInNodeUrl,
  replaceUrlSecrets,
} from './credentials.ts'
import { hasOrdinaryForm, isOrdinary } from './ordinary-values.ts'

/** JSON that is nested more deeply is read as text. */
const MAX_DEPTH = 32
/** A longer line is only searched for keys, which bounds the time that the patterns take. */
const MAX_PARSED_CHARS = 4_096
/** A longer binary file is a program or a database, and not a key. */
const MAX_BINARY_KEY_BYTES = 256
/** A key has at least this many different bytes. */
const MIN_BINARY_KEY_VARIETY = 12
const SOURCE_FILE = /\.(?:[cm]?[jt]sx?|jar|java|p[ly]|rb|(?:ba|z)?sh|go|rs|sol|[ch](?:pp)?|mod|sum|lock|md)$/
const ASSIGNMENT = /^(?:export |- )?["']?([\w.-]{1,64})["']?\s*(?:=(?!=*$)|:(?=\s))\s*(.*)$/
const COMMENT = /^(?:#|\/\/|;)/
const ARMOR = /^-----(?:BEGIN|END) /
const QUOTED = /"((?:[^"\\]|\\.)*)"|'([^']*)'/g
/** A run of characters with a digit, or with a capital letter inside it, is not a word. */
const TOKEN = /[\w+/.~-]{8,}={0,2}/g
const NOT_WORDS = /\d|[a-z][A-Z]/

/**
 * These variables of a CI system or of npm describe the job. A log repeats their values in the paths of a stack or in
 * the version of a client.
 */
const JOB_VARIABLE =
  /^(?:GITHUB_(?:ACTOR|JOB|WORKFLOW|REPOSITORY(?:_OWNER)?|SHA|(?:BASE_|HEAD_)?REF(?:_NAME)?|RUN_ID)|CI_(?:PROJECT_(?:NAME|PATH|NAMESPACE)|COMMIT_(?:SHA|SHORT_SHA|BRANCH|REF_NAME)|JOB_NAME)|npm_(?:package_name|lifecycle_(?:event|script))|HOSTNAME|USER|LOGNAME|LANG|TERM|TZ|HOME|(?:OLD)?PWD|PATH|TMPDIR|_)$/

/** Returns the secrets in the value of a variable or of a field. */
export function secretsOfValue(written: string): string[] {
  const value = written.trim()
  const document = /^[[{]/.test(value) ? tryParseJson(value) : undefined
  // Solana's tools write a key as a list of its bytes.
  if (isBytes(document)) return [value, Buffer.from(document).toString('hex')]
  if (document !== undefined) return secretsOfData(document)
  if (isOrdinary(value)) return []
  if (value.includes('\n')) return value.split('\n').flatMap(line => secretsOfLine(line.trim()))
  if (value.length > MAX_PARSED_CHARS) return [value, ...keysIn(value)]
  const passwords = replacedBy(replace => replaceInArgument(replaceDsnSecrets(value, replace), '', replace))
  const items = value.split(/[\s,;&]+/).map(item => item.replace(/^[\w.-]+[=:](?![=/]|$)/, ''))
  const parts = [...items.flatMap(partsOfItem), ...keysIn(value.replace(/\S+:\/\/\S+/g, ''))]
  // Without its credentials a URL may be ordinary, and then shows where a client has connected to.
  const isUrl = /^\w+:\/\/\S+$/.test(value) && passwords.length > 0
  return [...new Set([...(isUrl ? [] : [value]), ...passwords, ...parts.filter(part => !isOrdinary(part))])]
}

/** Returns the secrets in a value that is known to be one, such as the text of a file. Even a single word counts. */
export function secretsOfText(text: string): string[] {
  const value = text.trim()
  if (/^[\p{L}\d _-]+$/u.test(value)) return /^\d+$/.test(value) || !hasOrdinaryForm(value) ? [value] : []
  const isOneSetting = !value.includes('\n') && ASSIGNMENT.test(value)
  // A password may look like a setting without quotes.
  const isPlain = !isOneSetting || !/["']$/.test(value)
  return [...(isPlain ? secretsOfValue(value) : []), ...(isOneSetting ? secretsOfLine(value) : [])]
}

/** Returns the secrets in a variable, or in a field of a file. */
export const secretsOfField = (name: string, value: string): string[] =>
  isPasswordWord(name, value) ? [value] : secretsOfValue(value)

/** Returns the secrets in the values of plain data. */
export function secretsOfData(data: unknown, depth = 0): string[] {
  if (typeof data === 'string') return secretsOfValue(data)
  if (typeof data !== 'object' || data === null || depth > MAX_DEPTH) return []
  if (isBytes(data)) return secretsOfValue(JSON.stringify(data))
  // A key file of CometBFT also has the public key and the address, by which logs name the validator.
  const fields = 'priv_key' in data && 'pub_key' in data ? { priv_key: data.priv_key } : data
  return Object.entries(fields).flatMap(([name, value]) =>
    typeof value === 'string' ? secretsOfField(name, value) : secretsOfData(value, depth + 1),
  )
}

/** Returns the secrets in the environment of a process. */
export const secretsOfVariables = (env: Readonly<Record<string, string | null | undefined>>): string[] =>
  Object.entries(env).flatMap(([name, value]) => (value && !JOB_VARIABLE.test(name) ? secretsOfField(name, value) : []))

/** Whether a file with this path and text is a script, or belongs to the source of a program. */
export const isProgram = (path: string, text = ''): boolean => SOURCE_FILE.test(path) || text.startsWith('#!/')

/** Returns the secrets in a file. A program has none. */
export function secretsOfFile(path: string, content: Buffer): string[] {
  if (content.includes(0) || !isUtf8(content)) {
    const isKey = content.length <= MAX_BINARY_KEY_BYTES && new Set(content).size >= MIN_BINARY_KEY_VARIETY
    return isKey ? [content.toString('hex')] : []
  }
  const text = content.toString()
  return isProgram(path, text) ? [] : secretsOfText(text)
}

/** Returns the secrets in one line of a file in any format, such as TOML, YAML, INI, PEM or `.env`. */
function secretsOfLine(line: string): string[] {
  if (line.length > MAX_PARSED_CHARS) return secretsOfValue(line)
  if (ARMOR.test(line) || /^\[+[\w.-]+\]+$|^[\w.-]{1,24}:$/.test(line)) return []
  // Without a space, the line may be a password that begins with the sign of a comment.
  if (COMMENT.test(line) && /\s/.test(line)) return secretsOfComment(line)
  const [, name = '', value = line.replace(/^- /, '')] = ASSIGNMENT.exec(line) ?? []
  const secretsOf = (text: string): string[] => secretsOfField(name, text)
  if (!/^["'[{]/.test(value)) return [...new Set([value, value.replace(/\s+#.*/, '')])].flatMap(secretsOf)
  const quoted = [...value.matchAll(QUOTED)].map(([whole, double, single]) =>
    String(single ?? tryParseJson(whole) ?? double),
  )
  return (quoted.length > 0 ? quoted : [value.replace(/^["']/, '')]).flatMap(secretsOf)
}

/** A comment may have an earlier secret. Its words, such as `WebSocket`, and its links are none: logs have them too. */
function secretsOfComment(comment: string): string[] {
  const inUrls = replacedBy(replace => replaceUrlSecrets(comment, replace))
  const isSetting = /^\W+[\w.-]+ *=/.test(comment)
  const keys = keysIn(comment.replace(/\S+:\/\/\S+/g, ''))
  return [...inUrls, ...keys.filter(key => isSetting || /\d/.test(key))]
}

const partsOfItem = (item: string): string[] =>
  item.includes('://') ? replacedBy(replace => replaceInNodeUrl(item, replace)) : [item]

const keysIn = (text: string): string[] =>
  (text.match(TOKEN) ?? []).filter(token => NOT_WORDS.test(token) && !isOrdinary(token))

/** Whether the value may be a key that is written as a list of its bytes. */
export const isBytes = (value: unknown): value is number[] =>
  Array.isArray(value) && value.length >= 32 && value.every(byte => Number.isInteger(byte) && byte >= 0 && byte < 256)
