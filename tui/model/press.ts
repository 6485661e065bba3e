// Applies a key to the state. Pure: side effects are returned as an action.
import { nearestOf } from '../../api/parsing/explain.ts'
import { testnetKeyOf } from '../../sdk/watch/picture.ts'
import { testnetNameOf } from '../../sdk/watch/state.ts'
import { type Command, commandOf } from '../keys.ts'
import { idsOf, listingOf } from './lists.ts'
import { cursorIndex, type ListState, moved } from './rows.ts'
import {
  type Action,
  type DashboardState,
  type OpenView,
  type Prompt,
  topOf,
  type ViewKind,
  view,
  withViews,
} from './state.ts'

export interface KeyEffect {
  readonly state: DashboardState
  readonly action?: Action
}

/** Enough for a path. */
const MAX_TYPED_CHARS = 1_000

/** `page`: rows that the page keys move by. */
export function press(state: DashboardState, key: string, page: number): KeyEffect {
  const quiet = state.notice === '' ? state : { ...state, notice: '' }
  if (key === 'ctrl-c') return { state: quiet, action: { kind: 'quit' } }
  if (key === 'ctrl-z') return { state: quiet, action: { kind: 'suspend' } }
  if (quiet.prompt) return editPrompt(quiet, quiet.prompt, key)
  const command = commandOf(key, topOf(quiet).kind, quiet.readonly)
  return command ? runCommand(quiet, command, Math.max(1, page)) : { state: quiet }
}

function runCommand(state: DashboardState, command: Command, page: number): KeyEffect {
  const top = topOf(state)
  const go = (kind: ViewKind, node = ''): KeyEffect => ({ state: opened(state, view(kind, top.testnet, node)) })
  const move = (by: number): KeyEffect => ({ state: withList(state, movedBy(state, by)) })
  switch (command) {
    case 'up':
      return move(-1)
    case 'down':
      return move(1)
    case 'page-up':
      return move(-page)
    case 'page-down':
      return move(page)
    case 'top':
      return move(-Number.MAX_SAFE_INTEGER)
    case 'bottom':
      return move(Number.MAX_SAFE_INTEGER)
    case 'open':
      return { state: top.kind === 'library' ? confirmStart(state, chosen(state)) : openRow(state) }
    case 'back':
      return { state: back(state) }
    case 'next-testnet':
      return { state: openNextLinked(state) }
    case 'filter':
      return { state: { ...state, prompt: { kind: 'filter', text: top.list.filter, before: top.list.filter } } }
    case 'prompt':
      return { state: { ...state, prompt: { kind: 'command', text: '' } } }
    case 'sort':
      return { state: withList(state, nextSort(state)) }
    case 'reverse':
      return { state: withList(state, { ...top.list, descending: !top.list.descending }) }
    case 'describe':
      return top.kind === 'experiments' ? { state } : go('describe', chosen(state))
    case 'logs':
      return go('log', chosen(state))
    case 'experiments':
    case 'blocks':
      return go(command)
    case 'run':
      return go('library')
    case 'abort':
      return { state: confirmAbort(state) }
    case 'help':
      return go('help', top.node)
    case 'quit':
    case 'suspend':
      return { state, action: { kind: command } }
  }
}

/** A view is not stacked twice, because esc would lead back to it. */
function opened(state: DashboardState, next: OpenView): DashboardState {
  if (next.kind === topOf(state).kind && next.node === topOf(state).node) return state
  if ((next.kind === 'log' || next.kind === 'describe') && next.node === '') return state
  const below = state.views.findIndex(({ kind, node }) => kind === next.kind && node === next.node)
  return withViews(state, [...(below > 0 ? state.views.slice(0, below) : state.views), next])
}

function openRow(state: DashboardState): DashboardState {
  const top = topOf(state)
  const id = chosen(state)
  if (id === '') return state
  return withViews(state, [
    ...state.views,
    top.kind === 'testnets' ? view('testnet', id) : view('node', top.testnet, id),
  ])
}

function openNextLinked(state: DashboardState): DashboardState {
  const { linked, views, testnet } = state
  const next = linked[linked.findIndex(({ key }) => key === testnet) + 1] ?? linked[0]
  return next ? withViews(state, [views[0]!, view('testnet', next.key)]) : state
}

function back(state: DashboardState): DashboardState {
  const { list } = topOf(state)
  if (list.filter !== '') return withList(state, { ...list, filter: '' })
  return state.views.length > 1 ? withViews(state, state.views.slice(0, -1)) : state
}

/** The node of the view, or the row under the cursor. */
function chosen(state: DashboardState): string {
  const top = topOf(state)
  if (top.node !== '') return top.node
  const ids = idsOf(state)
  return ids[cursorIndex(ids, top.list)] ?? ''
}

function movedBy(state: DashboardState, by: number): ListState {
  const { kind, list } = topOf(state)
  if (listingOf(state)) return moved(list, idsOf(state), by)
  // Text views scroll; the limit is applied when they are drawn. A log counts from its end.
  const forward = kind === 'log' ? -by : by
  return { ...list, index: Math.max(0, Math.min(MAX_SCROLL, list.index + forward)) }
}
const MAX_SCROLL = 10_000

/** Cycles through unsorted and each column. Numbers start with the greatest. */
function nextSort(state: DashboardState): ListState {
  const { list } = topOf(state)
  const columns = listingOf(state)?.columns ?? []
  const next = columns[columns.findIndex(({ title }) => title === list.sort) + 1]
  return { ...list, sort: next?.title, descending: next?.right === true }
}

function confirmAbort(state: DashboardState): DashboardState {
  const all = state.picture?.experiments.filter(({ over }) => !over) ?? []
  const running = all.find(({ name }) => topOf(state).kind === 'experiments' && name === chosen(state)) ?? all[0]
  if (!running) return { ...state, notice: 'no experiment is running' }
  const question = `abort ${running.name} and lift its faults?`
  const action: Action = { kind: 'abort', testnet: topOf(state).testnet, experiment: running.name }
  return { ...state, prompt: { kind: 'confirm', question, action } }
}

function confirmStart(state: DashboardState, file: string): DashboardState {
  if (file === '') return state
  const { testnet } = topOf(state)
  const name = state.library?.find(entry => entry.file === file)?.name ?? file.slice(file.lastIndexOf('/') + 1)
  const question = `run ${name} on ${testnetNameOf(testnet)}?`
  return { ...state, prompt: { kind: 'confirm', question, action: { kind: 'start', testnet, file } } }
}

const withList = (state: DashboardState, list: ListState): DashboardState => ({
  ...state,
  views: [...state.views.slice(0, -1), { ...topOf(state), list }],
})

function editPrompt(state: DashboardState, prompt: Prompt, key: string): KeyEffect {
  const rest: DashboardState = { ...state, prompt: undefined }
  if (prompt.kind === 'confirm') {
    if (key !== 'y')
      return { state: { ...rest, notice: prompt.action.kind === 'start' ? 'not started' : 'not aborted' } }
    // The list of experiments shows its progress.
    const { action } = prompt
    return { state: action.kind === 'start' ? opened(rest, view('experiments', action.testnet)) : rest, action }
  }
  if (key === 'esc') return { state: prompt.kind === 'filter' ? withFilter(rest, prompt.before) : rest }
  if (key === 'enter') return prompt.kind === 'filter' ? { state: rest } : typedCommand(rest, prompt.text.trim())
  const text = edited(prompt.text, key)
  if (text === undefined) return { state: rest }
  return { state: withText(state, prompt, text) }
}

/** The state with another text in its prompt. */
export function withText(
  state: DashboardState,
  prompt: Exclude<Prompt, { kind: 'confirm' }>,
  text: string,
): DashboardState {
  const short = text.slice(0, MAX_TYPED_CHARS)
  if (short === prompt.text) return state
  const next: DashboardState = { ...state, prompt: { ...prompt, text: short } }
  return prompt.kind === 'filter' ? withFilter(next, short) : next
}

const withFilter = (state: DashboardState, filter: string): DashboardState =>
  withList(state, { ...topOf(state).list, filter })

/** Undefined when backspace in an empty prompt closes it. */
function edited(text: string, key: string): string | undefined {
  if (key === 'backspace') return text === '' ? undefined : Array.from(text).slice(0, -1).join('')
  if (key === 'ctrl-u') return ''
  // Named keys are not text.
  return Array.from(key).length === 1 ? text + key : text
}

const commands: Readonly<Record<string, ViewKind | 'quit' | 'help'>> = {
  testnets: 'testnets',
  tn: 'testnets',
  nodes: 'testnet',
  no: 'testnet',
  testnet: 'testnet',
  blocks: 'blocks',
  experiments: 'experiments',
  chaos: 'experiments',
  help: 'help',
  quit: 'quit',
  q: 'quit',
}

function runFile(state: DashboardState, file: string): DashboardState {
  const { testnet } = topOf(state)
  if (state.readonly) return { ...state, notice: '--readonly disables changes' }
  if (testnet === '') return { ...state, notice: 'open a testnet first' }
  return file === '' ? opened(state, view('library', testnet)) : confirmStart(state, file)
}

function typedCommand(state: DashboardState, text: string): KeyEffect {
  if (text === '') return { state }
  const top = topOf(state)
  const [word, ...rest] = text.split(/\s+/)
  if (word === 'run') return { state: runFile(state, rest.join(' ')) }
  const named = state.testnets.find(report => testnetKeyOf(report) === text || report.name === text)
  const command = Object.hasOwn(commands, text) ? commands[text] : undefined
  if (command === 'quit') return { state, action: { kind: 'quit' } }
  if (command === 'help') return { state: opened(state, view('help', top.testnet, top.node)) }
  const root = state.views[0]!
  if (command === 'testnets') return { state: withViews(state, [root]) }
  if (command === undefined && named) return { state: withViews(state, [root, view('testnet', testnetKeyOf(named))]) }
  if (command === undefined && state.picture?.nodes.some(({ name }) => name === text))
    return { state: opened(state, view('node', top.testnet, text)) }
  if (command !== undefined && top.testnet !== '') {
    const testnet = state.views.find(({ kind }) => kind === 'testnet') ?? view('testnet', top.testnet)
    const views = command === 'testnet' ? [root, testnet] : [root, testnet, view(command, top.testnet)]
    return { state: withViews(state, views) }
  }
  const known = [...Object.keys(commands), 'run', ...state.testnets.map(({ name }) => testnetNameOf(name))]
  const nearest = nearestOf(text, known)
  if (command) return { state: { ...state, notice: 'open a testnet first' } }
  const fix = nearest ? `did you mean :${nearest}?` : '? lists the commands'
  return { state: { ...state, notice: `unknown command :${text}; ${fix}` } }
}
