// The prompt in the last line of the screen: a filter after `/`, a command after `:`, or a question to confirm.
// This file is pure.
import { nearestOf } from '../../api/parsing/explain.ts'
import { testnetKeyOf } from '../../sdk/watch/picture.ts'
import { testnetNameOf } from '../../sdk/watch/state.ts'
import {
  type Action,
  type DashboardState,
  type KeyEffect,
  newView,
  openView,
  type Prompt,
  topOf,
  type ViewKind,
  withListState,
  withViewsAboveRoot,
} from './state.ts'

/** A prompt keeps at most this many characters, which is enough for a path. */
const MAX_PROMPT_CHARS = 1_000

/** Returns the effect of one key while a prompt is open. */
export function pressInPrompt(state: DashboardState, prompt: Prompt, key: string): KeyEffect {
  const closed: DashboardState = { ...state, prompt: undefined }
  if (prompt.kind === 'confirm') return answerQuestion(closed, prompt.action, key)
  if (key === 'esc') return { state: prompt.kind === 'filter' ? withFilter(closed, prompt.previousFilter) : closed }
  if (key === 'enter') return prompt.kind === 'filter' ? { state: closed } : runTyped(closed, prompt.text.trim())
  if (key === 'backspace' && prompt.text === '') return { state: closed }
  return { state: withPromptText(state, prompt, editText(prompt.text, key)) }
}

/** Replaces the text of the open prompt. A filter takes effect immediately. */
export function withPromptText(
  state: DashboardState,
  prompt: Exclude<Prompt, { kind: 'confirm' }>,
  wholeText: string,
): DashboardState {
  const text = wholeText.slice(0, MAX_PROMPT_CHARS)
  if (text === prompt.text) return state
  const next: DashboardState = { ...state, prompt: { ...prompt, text } }
  return prompt.kind === 'filter' ? withFilter(next, text) : next
}

/** Asks whether to run the experiment in this file on the open testnet. An empty name changes nothing. */
export function confirmStart(state: DashboardState, file: string): DashboardState {
  if (file === '') return state
  const { testnet } = topOf(state)
  const name = state.library?.find(entry => entry.file === file)?.name ?? file.slice(file.lastIndexOf('/') + 1)
  const question = `run ${name} on ${testnetNameOf(testnet)}?`
  return { ...state, prompt: { kind: 'confirm', question, action: { kind: 'start', testnet, file } } }
}

function answerQuestion(state: DashboardState, action: Action, key: string): KeyEffect {
  if (key !== 'y') return { state: { ...state, notice: action.kind === 'start' ? 'not started' : 'not aborted' } }
  // The list of experiments shows the progress of the new one.
  return { state: action.kind === 'start' ? openView(state, newView('experiments', action.testnet)) : state, action }
}

const withFilter = (state: DashboardState, filter: string): DashboardState =>
  withListState(state, { ...topOf(state).list, filter })

function editText(text: string, key: string): string {
  if (key === 'backspace') return Array.from(text).slice(0, -1).join('')
  if (key === 'ctrl-u') return ''
  // A key with a longer name, such as `up`, is not text.
  return Array.from(key).length === 1 ? text + key : text
}

/** These are the words that the user can type after `:`, apart from `run` and the names of testnets and nodes. */
const typedCommands = new Map<string, ViewKind | 'quit'>([
  ['testnets', 'testnets'],
  ['tn', 'testnets'],
  ['nodes', 'testnet'],
  ['no', 'testnet'],
  ['testnet', 'testnet'],
  ['blocks', 'blocks'],
  ['experiments', 'experiments'],
  ['chaos', 'experiments'],
  ['help', 'help'],
  ['quit', 'quit'],
  ['q', 'quit'],
])

/** Runs the text that was typed after `:`. */
function runTyped(state: DashboardState, text: string): KeyEffect {
  if (text === '') return { state }
  const [firstWord, ...otherWords] = text.split(/\s+/)
  if (firstWord === 'run') return { state: runFile(state, otherWords.join(' ')) }
  const command = typedCommands.get(text)
  if (command === 'quit') return { state, action: { kind: 'quit' } }
  return { state: command ? goToView(state, command) : goToName(state, text) }
}

function runFile(state: DashboardState, file: string): DashboardState {
  const { testnet } = topOf(state)
  if (state.readonly) return { ...state, notice: '--readonly disables changes' }
  if (testnet === '') return { ...state, notice: 'open a testnet first' }
  return file === '' ? openView(state, newView('library', testnet)) : confirmStart(state, file)
}

function goToView(state: DashboardState, kind: ViewKind): DashboardState {
  const { testnet, node } = topOf(state)
  if (kind === 'help') return openView(state, newView('help', testnet, node))
  if (kind === 'testnets') return withViewsAboveRoot(state)
  if (testnet === '') return { ...state, notice: 'open a testnet first' }
  const overview = state.views.find(view => view.kind === 'testnet') ?? newView('testnet', testnet)
  if (kind === 'testnet') return withViewsAboveRoot(state, overview)
  return withViewsAboveRoot(state, overview, newView(kind, testnet))
}

/** Opens the testnet or the node with this name. If there is none, it suggests the most similar command. */
function goToName(state: DashboardState, text: string): DashboardState {
  const testnet = state.testnets.find(report => testnetKeyOf(report) === text || report.name === text)
  if (testnet) return withViewsAboveRoot(state, newView('testnet', testnetKeyOf(testnet)))
  const isNode = state.picture?.nodes.some(({ name }) => name === text)
  if (isNode) return openView(state, newView('node', topOf(state).testnet, text))
  const knownWords = [...typedCommands.keys(), 'run', ...state.testnets.map(({ name }) => testnetNameOf(name))]
  const nearest = nearestOf(text, knownWords)
  const advice = nearest ? `did you mean :${nearest}?` : '? lists the commands'
  return { ...state, notice: `unknown command :${text}; ${advice}` }
}
