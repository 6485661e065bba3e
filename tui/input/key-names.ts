// Turns what Ink's `useInput` reports into the names that the key table (tui/keys.ts) uses.
import type { Key } from 'ink'

/** Each entry has a flag of Ink's `Key`, and our name for that key. */
const namedKeys: readonly (readonly [keyof Key, string])[] = [
  ['upArrow', 'up'],
  ['downArrow', 'down'],
  ['leftArrow', 'left'],
  ['rightArrow', 'right'],
  ['pageUp', 'pageup'],
  ['pageDown', 'pagedown'],
  ['home', 'home'],
  ['end', 'end'],
  ['escape', 'esc'],
  ['backspace', 'backspace'],
  ['delete', 'backspace'],
]

/**
 * Returns a name for each key press, such as `j`, `enter` or `ctrl-d`, and leaves out unknown keys.
 * One call of Ink's handler can stand for several keys, because Ink does not split characters that it reads together.
 */
export function keyNamesOf(text: string, key: Key): string[] {
  const named = namedKeys.find(([flag]) => key[flag])?.[1]
  if (named) return named === 'esc' && key.meta ? ['esc', 'esc'] : [named]
  // Ink reports esc and the character after it as one key with `meta`. The dashboard has no such keys.
  const before = key.meta ? ['esc'] : []
  if (key.tab) return [...before, 'tab']
  if (key.ctrl) return /^[a-z]$/.test(text) ? [...before, `ctrl-${text}`] : []
  return text === '' ? [] : [...before, ...Array.from(text).flatMap(nameOfCharacter)]
}

function nameOfCharacter(character: string): string | [] {
  if (character === '\r' || character === '\n') return 'enter'
  if (character === '\t') return 'tab'
  const code = character.charCodeAt(0)
  // A terminal sends ctrl-a to ctrl-z as the codes 1 to 26.
  if (code >= 1 && code <= 26) return `ctrl-${String.fromCharCode(code + 96)}`
  return character < ' ' ? [] : character
}
