// Finds placeholders in the fields in which Trellis never replaces them. The rules of the other fields know which
// placeholders each of them takes.
import { distance } from 'fastest-levenshtein'
import { listPlaceholders, nodePlaceholders, placeholdersIn } from '../client/placeholders.ts'
import { type Path, patternText, type RuleViolation } from '../parsing/errors.ts'
import { valueAt } from '../parsing/explain.ts'

/**
 * The fields that take placeholders, with all that is below them. `*` stands for any one part of a path. An entry may
 * begin at any depth, because a variation has the fields of a group too.
 */
const placeholderFields = [
  'client.(args|env|files)',
  'client.exec.(command|setup|prepare|status|watch|stored|keep|endpoints|peer|member|accounts)',
  'client.exec.(api|submit|lookup|read|produce|validators)',
  'client.exec.processes.*.(command|env|peer)',
  'groups.*.commands',
  'releases.(next|previous).args',
  'releases.halt.command',
  'services.*.(command|env|files|prepare|progress|compare)',
  'generator.values',
  'faults.*.restart.(run|files)',
  'faults.*.(replace|upgrade).args',
  'faults.*.transactions.drafts',
]
/** These fields take only some placeholders. */
const variableFields = ['bridges.*.(send|sent|arrived|refunded|locked|issued)']
const dataPathFields = ['(client|containers).dataPaths']
/** These hold whole programs, or values that are checked in the fields to which they go. */
const otherFields = ['spec.scripts', 'generator.contracts', String.raw`spec.variations.*.\d+`]
/** No brace is valid in the names and labels of Kubernetes. */
const nameFields = ['(labels|nodeSelector)', '(pod|runnerPod).(volumes|affinity|topologySpreadConstraints|tolerations)']

function matcherOf(fields: readonly string[]): (path: Path) => boolean {
  const pattern = new RegExp(`/(${fields.join('|').replaceAll('.', '/').replaceAll('*', '[^/]*')})/`)
  return path => pattern.test(patternText(path))
}
const takesPlaceholders = matcherOf(placeholderFields)
const takesVariables = matcherOf(variableFields)
const isDataPath = matcherOf(dataPathFields)
const isOther = matcherOf(otherFields)
const isName = matcherOf(nameFields)

const WORDS: readonly string[] = [...nodePlaceholders, ...listPlaceholders, 'port', 'url', 'height']
/** No other language has these names, so they are meant as placeholders in any text. */
const UNMISTAKABLE = /^(TRELLIS_\w+|(port|peers?|members?|calendar|validator|key|id)\..+)$/
/** A command that runs one of these has braces of its own, as in `jq '{id}'`. */
const INTERPRETER = /\b(jq|yq|awk|node|deno|bun|python3?|perl|ruby)\b/

const lettersOf = (word: string): string => [...word.toLowerCase()].sort().join('')

/** Tells whether the name is that of a placeholder, or a slip of the hand away from one. */
const resemblesPlaceholder = (name: string): boolean =>
  UNMISTAKABLE.test(name) ||
  (name.length < 32 &&
    WORDS.some(word => lettersOf(word) === lettersOf(name) || (word.length > 4 && distance(word, name) === 1)))

/**
 * Returns the name in braces that the writer of this text expects Trellis to replace. A text that also has other
 * braces is taken for JSON, a query or the template of another program.
 */
function meantPlaceholder(text: string, isProgram: boolean): string | undefined {
  const names = placeholdersIn(text)
  const hasOtherBraces = /[{}]/.test(text.replace(/\$?\{[\w.-]+\}/g, ''))
  const isForeign = isProgram || hasOtherBraces || !names.every(resemblesPlaceholder)
  return names.find(
    name => !isForeign || UNMISTAKABLE.test(name) || (text.includes(`//{${name}}`) && WORDS.includes(name)),
  )
}

/** Checks one text of a document, which is the value at `path`, or with `atKey` the name of that field. */
export function checkUnfilled(document: object, path: Path, text: string, atKey: boolean): RuleViolation[] {
  const [first] = text.includes('{') ? placeholdersIn(text) : []
  if (first === undefined || isOther(path) || (!atKey && takesPlaceholders(path))) return []
  const name = unfilledName(document, path, text, first)
  if (name === undefined) return []
  const message = `contains {${name}}, and Trellis replaces no such placeholder ${atKey ? 'in the name of a field' : 'here'}`
  return [{ path: [...path], atKey, message, fix: fixAt(path) }]
}

function unfilledName(document: object, path: Path, text: string, first: string): string | undefined {
  if (isDataPath(path)) return placeholdersIn(text).find(name => name !== 'name' && name !== 'index')
  if (isName(path) && !takesPlaceholders(path)) return first
  const command = path.at(-2) === 'command' ? (valueAt(document, path.slice(0, -1)) as readonly string[]) : []
  const isProgram = command.some(word => INTERPRETER.test(word))
  return meantPlaceholder(takesVariables(path) ? text.replace(/\{[A-Z]\w*\}/g, '') : text, isProgram)
}

function fixAt(path: Path): string {
  if (path.includes('pod'))
    return 'all pods of a group get the same text, so make a group for each node, or use `client.env` or `client.files`'
  if (path.at(-2) === 'command') return 'let the program read a variable of `trellis env`, such as TRELLIS_RPC_URL'
  return 'write the value itself; docs/reference/input.md lists the fields that take placeholders'
}
