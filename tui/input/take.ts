// Applies typed and pasted input to the state of the dashboard. Pure.
import { type KeyEffect, press, withText } from '../model/press.ts'
import type { DashboardState } from '../model/state.ts'
import { bodyAreaOf, fits, pageOf, type Size } from '../views/screen.ts'
import { scrolledWithin } from '../views/texts.ts'
import type { Input } from './parser.ts'

/** Several keys at once may be a paste that the terminal did not mark, so they only do what esc can undo. */
export function take(state: DashboardState, input: Input, size: Size): KeyEffect {
  if (input.kind === 'paste') return { state: pasted(state, input.text) }
  let now = state
  for (const name of fits(size) ? input.names : input.names.flatMap(keyWithoutScreen)) {
    const { state: next, action } = press(now, name, pageOf(size))
    if (action && !input.alone)
      return { state: { ...now, notice: 'several keys arrived at once, as in pasted text; press it again' } }
    if (action) return { state: next, action }
    now = scrolledWithin(next, bodyAreaOf(next, size, 0))
  }
  return { state: now }
}

/** In a window too small to show anything, only the keys to leave work. */
const keyWithoutScreen = (name: string): string[] =>
  name === 'q' ? ['ctrl-c'] : name === 'ctrl-c' || name === 'ctrl-z' ? [name] : []

/** Adds the first line of a paste to an open prompt; without one the paste is ignored. */
function pasted(state: DashboardState, text: string): DashboardState {
  const { prompt } = state
  if (prompt?.kind === 'confirm') return state
  if (!prompt) return state.notice === PASTE_IGNORED ? state : { ...state, notice: PASTE_IGNORED }
  const [line = ''] = text.trimStart().split(/[\r\n]/, 1)
  return withText(state, prompt, prompt.text + line.replaceAll(/\p{Cc}+/gu, ' ').trimEnd())
}
const PASTE_IGNORED = 'the pasted text was ignored; press : or / first'
