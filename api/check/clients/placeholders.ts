// Finds unknown and misplaced placeholders in the texts of a client.
import { OWN_NODE } from '../../../foundation/programs/own-node-word.ts'
import { isRepeating, placeholdersIn } from '../../client/placeholders.ts'
import type { Path, RuleViolation } from '../../parsing/errors.ts'
import { nearestOf } from '../../parsing/explain.ts'
import { MAX_PROBLEMS } from '../../parsing/parse.ts'
import { visitValues } from '../../parsing/visit-values.ts'

/**
 * Returns a violation for each placeholder in the texts of the document that is not among `known`, or cannot repeat
 * where it is.
 */
export function checkTexts(start: Path, document: unknown, known: readonly string[]): RuleViolation[] {
  const violations: RuleViolation[] = []
  visitValues(document, (value, below) => {
    if (typeof value === 'string' && value.includes('{') && violations.length < MAX_PROBLEMS)
      violations.push(...checkText([...start, ...below], value, known))
  })
  return violations
}

function checkText(path: Path, text: string, known: readonly string[]): RuleViolation[] {
  if (text === OWN_NODE && path.at(-1) === 0 && path.at(-2) !== 'args') return []
  const spaced = findSpaced(text, known)
  if (spaced) return [{ path, message: `contains ${spaced}, which is not replaced`, fix: 'remove its spaces' }]
  const names = [...new Set(placeholdersIn(text))]
  const unknown = names.filter(name => !known.includes(name))
  if (unknown.length === 0) return checkRepetition(path, text, names.filter(isRepeating))
  return unknown.slice(0, MAX_PROBLEMS).map(name => ({
    path,
    message: `contains {${name}}, which is not a placeholder`,
    fix: fixOf(name, known),
  }))
}

/**
 * Returns a known name with spaces inside its braces, unless it may be an object of JavaScript or jq. It is none if the
 * name has a dot, or if it is the value of a flag or the host of a URL.
 */
function findSpaced(text: string, known: readonly string[]): string | undefined {
  for (const [all, before, braced = '', name = ''] of text.matchAll(/(-\w{1,64}=|\/\/)?(?<![$%{])(\{ *([\w.]+) *\})/g))
    if (all.includes(' ') && known.includes(name) && (before || name.includes('.'))) return braced
  return undefined
}

/** Checks a text with `{peer}` or `{member}`. Such a text repeats for each node, so it must be an item of a list. */
function checkRepetition(path: Path, text: string, [name, second]: readonly string[]): RuleViolation[] {
  if (name === undefined) return []
  if (second !== undefined) return [{ path, message: `contains both {${name}} and {${second}}`, fix: 'keep one' }]
  if (typeof path.at(-1) === 'number' && /^\S+( \S+)?$/.test(text)) return []
  const joined = name.replace(/^\w+/, '$&s')
  const message = `contains {${name}}, which repeats an item of a list: one word, or a flag and its value`
  return [{ path, message, fix: `write \`'--flag {${name}}'\` as an item, or {${joined}} for all of them with commas` }]
}

/** Returns the sorted words of a name, so that `p2p_port`, `portP2p` and `port.p2p` compare as equal. */
const wordsOf = (name: string): string =>
  name
    .split(/[._-]|(?<=[a-z])(?=[A-Z])/)
    .map(word => word.toLowerCase())
    .sort()
    .join('.')

/** Returns the advice for an unknown placeholder: a similar known name, or else the list of known names. */
function fixOf(name: string, known: readonly string[]): string {
  if (`{${name}}` === OWN_NODE)
    return 'it is Node.js only as the first word of a command; the name of the node is {name}'
  const all = (names: readonly string[]): string => `{${names.join('}, {')}}`
  // Every short name is within a few edits of `id`, so a short name gets no suggestion by similarity.
  const similar = name.length > 'id'.length + 1 ? nearestOf(name.toLowerCase(), known) : undefined
  const near = known.find(each => wordsOf(each) === wordsOf(name)) ?? similar
  const ports = known.filter(each => each.startsWith('port.'))
  if (name.startsWith('port.') && ports.length > 0)
    return `write ${near ? `{${near}}` : `one of ${all(ports)}`}, or add \`${name.slice('port.'.length)}\` to \`exec.ports\``
  const literal = `for the braces themselves write {{${name}}}`
  if (known.length === 0) return `this field takes none, and ${literal}`
  return near ? `did you mean {${near}}? Otherwise, ${literal}` : `write one of ${all(known)}; ${literal}`
}
