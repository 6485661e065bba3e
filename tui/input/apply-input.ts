// Applies typed and pasted input to the state of the dashboard. This file is pure.

import { oneLine } from '../../foundation/text/printable.ts'
import { press } from '../model/press.ts'
import { withPromptText } from '../model/prompt.ts'
import type { DashboardState, KeyEffect } from '../model/state.ts'
import { limitScroll } from '../model/texts.ts'
import { isLargeEnough, pageRowsOf, type ScreenSize, textRowsOf } from '../model/window.ts'

export type UserInput =
  /** These keys were read together. Their names are those of the key table. */
  { readonly kind: 'keys'; readonly names: readonly string[] } | { readonly kind: 'paste'; readonly text: string }

const PASTE_IGNORED = 'the pasted text was ignored; press : or / first'
const KEYS_IGNORED = 'several keys arrived at once, as in pasted text; press it again'

/**
 * Returns the new state, and the action that the input asks for, if any.
 * Different keys that arrive together may be a short paste without marks. They can navigate, but never cause an action.
 */
export function applyInput(state: DashboardState, input: UserInput, size: ScreenSize): KeyEffect {
  if (input.kind === 'paste') return { state: applyPaste(state, input.text) }
  // A key that is held down arrives several times.
  const isOneKey = new Set(input.names).size === 1
  const names = isLargeEnough(size) ? input.names : input.names.flatMap(keyInSmallWindow)
  let current = state
  for (const name of names) {
    const effect = press(current, name, pageRowsOf(size))
    if (effect.action) return isOneKey ? effect : { state: { ...current, notice: KEYS_IGNORED } }
    current = limitScroll(effect.state, textRowsOf(effect.state, size))
  }
  return { state: current }
}

/** In a window that is too small to show anything, only the keys that leave the dashboard work. */
function keyInSmallWindow(name: string): string[] {
  // An open prompt would take `q` as a letter.
  if (name === 'q') return ['ctrl-c']
  return name === 'ctrl-c' || name === 'ctrl-z' ? [name] : []
}

/**
 * Adds the first line of a paste to the open prompt. A paste never answers a question, and is ignored without a prompt.
 */
function applyPaste(state: DashboardState, text: string): DashboardState {
  const { prompt } = state
  if (prompt?.kind === 'confirm') return state
  if (!prompt) return state.notice === PASTE_IGNORED ? state : { ...state, notice: PASTE_IGNORED }
  const [firstLine = ''] = text.trimStart().split(/[\r\n]/, 1)
  return withPromptText(state, prompt, prompt.text + oneLine(firstLine).trimEnd())
}
