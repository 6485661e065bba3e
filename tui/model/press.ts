// Applies a key press to the state of the terminal dashboard. This file is pure: it returns a side effect as an action.
import { type Command, commandOf } from '../keys.ts'
import { idsOf, listingOf } from './lists.ts'
import { confirmStart, pressInPrompt } from './prompt.ts'
import { cursorIndex, type ListState, moveCursor } from './rows.ts'
import {
  type DashboardState,
  type KeyEffect,
  newView,
  openView,
  topOf,
  type ViewKind,
  withListState,
  withViews,
  withViewsAboveRoot,
} from './state.ts'

/** No text has more rows than this. `limitScroll` then limits the position to the real length. */
const MAX_SCROLL_ROWS = 10_000

/** Returns the effect of one key, by its name in the key table. A page key moves by `pageRows`. */
export function press(stateBefore: DashboardState, key: string, pageRows: number): KeyEffect {
  const state = stateBefore.notice === '' ? stateBefore : { ...stateBefore, notice: '' }
  // These two keys also work in a prompt.
  if (key === 'ctrl-c') return { state, action: { kind: 'quit' } }
  if (key === 'ctrl-z') return { state, action: { kind: 'suspend' } }
  if (state.prompt) return pressInPrompt(state, state.prompt, key)
  const command = commandOf(key, topOf(state).kind, state.readonly)
  if (command === 'quit' || command === 'suspend') return { state, action: { kind: command } }
  return { state: command ? runCommand(state, command, Math.max(1, pageRows)) : state }
}

function runCommand(
  state: DashboardState,
  command: Exclude<Command, 'quit' | 'suspend'>,
  pageRows: number,
): DashboardState {
  const top = topOf(state)
  const open = (kind: ViewKind, node = ''): DashboardState => openView(state, newView(kind, top.testnet, node))
  switch (command) {
    case 'up':
      return moveDown(state, -1)
    case 'down':
      return moveDown(state, 1)
    case 'page-up':
      return moveDown(state, -pageRows)
    case 'page-down':
      return moveDown(state, pageRows)
    case 'top':
      return moveDown(state, -Number.MAX_SAFE_INTEGER)
    case 'bottom':
      return moveDown(state, Number.MAX_SAFE_INTEGER)
    case 'open':
      return top.kind === 'library' ? confirmStart(state, selectedId(state)) : openRow(state)
    case 'back':
      return goBack(state)
    case 'next-testnet':
      return openNextLinked(state)
    case 'filter':
      return { ...state, prompt: { kind: 'filter', text: top.list.filter, previousFilter: top.list.filter } }
    case 'prompt':
      return { ...state, prompt: { kind: 'command', text: '' } }
    case 'sort':
      return withListState(state, nextSort(state))
    case 'reverse':
      return withListState(state, { ...top.list, descending: !top.list.descending })
    case 'describe':
      return open('describe', selectedId(state))
    case 'logs':
      return open('log', selectedId(state))
    case 'experiments':
    case 'blocks':
      return open(command)
    case 'run':
      return open('library')
    case 'abort':
      return confirmAbort(state)
    case 'help':
      return open('help', top.node)
  }
}

function openRow(state: DashboardState): DashboardState {
  const top = topOf(state)
  const id = selectedId(state)
  if (id === '') return state
  const view = top.kind === 'testnets' ? newView('testnet', id) : newView('node', top.testnet, id)
  return withViews(state, [...state.views, view])
}

function openNextLinked(state: DashboardState): DashboardState {
  const { linked, testnet } = state
  const next = linked[linked.findIndex(({ key }) => key === testnet) + 1] ?? linked[0]
  return next ? withViewsAboveRoot(state, newView('testnet', next.key)) : state
}

/** Clears the filter, or closes the view if it has no filter. */
function goBack(state: DashboardState): DashboardState {
  const { list } = topOf(state)
  if (list.filter !== '') return withListState(state, { ...list, filter: '' })
  return state.views.length > 1 ? withViews(state, state.views.slice(0, -1)) : state
}

/** Returns the node of the open view, or else the id of the row under the cursor. It is empty if there is neither. */
function selectedId(state: DashboardState): string {
  const top = topOf(state)
  if (top.node !== '') return top.node
  const ids = idsOf(state)
  return ids[cursorIndex(ids, top.list)] ?? ''
}

/** Moves the cursor of a list, or scrolls a text. A negative number of rows moves up. */
function moveDown(state: DashboardState, rows: number): DashboardState {
  const { kind, list } = topOf(state)
  const listing = listingOf(state)
  if (listing) return withListState(state, moveCursor(list, listing.ids, rows))
  // The position in a log counts from its end, so that the view stays at the end while the log grows.
  const index = kind === 'log' ? list.index - rows : list.index + rows
  return withListState(state, { ...list, index: Math.max(0, Math.min(MAX_SCROLL_ROWS, index)) })
}

/** Sorts by the next column, or by none after the last. A column of numbers starts with the greatest. */
function nextSort(state: DashboardState): ListState {
  const { list } = topOf(state)
  const columns = listingOf(state)?.columns ?? []
  const next = columns[columns.findIndex(({ title }) => title === list.sort) + 1]
  return { ...list, sort: next?.title, descending: next?.isRightAligned === true }
}

/** Asks whether to abort the experiment under the cursor, or else the first one that is running. */
function confirmAbort(state: DashboardState): DashboardState {
  const { kind, testnet } = topOf(state)
  const running = state.picture?.experiments.filter(({ over }) => !over) ?? []
  const selected = kind === 'experiments' ? running.find(({ name }) => name === selectedId(state)) : undefined
  const experiment = (selected ?? running[0])?.name
  if (experiment === undefined) return { ...state, notice: 'no experiment is running' }
  const question = `abort ${experiment} and lift its faults?`
  return { ...state, prompt: { kind: 'confirm', question, action: { kind: 'abort', testnet, experiment } } }
}
