// The table of keys: what each key does, in which views, and its line on the help page.
import type { ViewKind } from './model/state.ts'

export type Command =
  | 'up'
  | 'down'
  | 'page-up'
  | 'page-down'
  | 'top'
  | 'bottom'
  | 'open'
  | 'back'
  | 'next-testnet'
  | 'filter'
  | 'prompt'
  | 'sort'
  | 'reverse'
  | 'describe'
  | 'logs'
  | 'experiments'
  | 'blocks'
  | 'run'
  | 'abort'
  | 'help'
  | 'suspend'
  | 'quit'

export interface Binding {
  readonly command: Command
  /** Any of these keys gives the command. The names come from input/key-names.ts. */
  readonly keys: readonly string[]
  /** The help page and the footer show the keys as this text. */
  readonly label: string
  /** The footer describes the command with this word. */
  readonly word: string
  /** The help page has this line. It is empty if the line of another binding covers the key. */
  readonly help: string
  /** The keys work only in these views. Without the list, they work in all views. */
  readonly views?: readonly ViewKind[]
  /** A command that changes the testnet is disabled by --readonly. */
  readonly changesTestnet?: true
}

const listViews: readonly ViewKind[] = ['testnets', 'testnet', 'experiments', 'library', 'blocks']
const testnetViews: readonly ViewKind[] = ['testnet', 'node', 'log', 'describe', 'experiments', 'library', 'blocks']
const allButHelp: readonly ViewKind[] = ['testnets', ...testnetViews]
const testnetViewsExcept = (kind: ViewKind): readonly ViewKind[] => testnetViews.filter(each => each !== kind)

const bindings: readonly Binding[] = [
  { command: 'up', keys: ['up', 'k'], label: '↑ ↓ k j', word: 'up', help: 'one row up or down' },
  { command: 'down', keys: ['down', 'j'], label: '↓ j', word: 'down', help: '' },
  {
    command: 'page-up',
    keys: ['pageup', 'ctrl-b'],
    label: 'pgup pgdn',
    word: 'page up',
    help: 'one page up or down; also ctrl-b and ctrl-f',
  },
  { command: 'page-down', keys: ['pagedown', 'ctrl-f', ' '], label: 'pgdn', word: 'page down', help: '' },
  {
    command: 'top',
    keys: ['home', 'g'],
    label: 'g G',
    word: 'top',
    help: 'the first or the last row; also home and end',
  },
  { command: 'bottom', keys: ['end', 'G'], label: 'G', word: 'bottom', help: '' },
  {
    command: 'open',
    keys: ['enter'],
    label: 'enter',
    word: 'open',
    help: 'open the selected row',
    views: ['testnets', 'testnet'],
  },
  {
    command: 'open',
    keys: ['enter'],
    label: 'enter',
    word: 'start',
    help: 'start the selected experiment; asks first',
    views: ['library'],
    changesTestnet: true,
  },
  {
    command: 'next-testnet',
    keys: ['tab'],
    label: 'tab',
    word: 'next',
    help: 'the next of several testnets that belong together',
    views: ['testnet'],
  },
  { command: 'back', keys: ['esc', 'left'], label: 'esc', word: 'back', help: 'clear the filter, or go back' },
  { command: 'back', keys: ['q', '?'], label: 'q', word: 'back', help: '', views: ['help'] },
  {
    command: 'filter',
    keys: ['/'],
    label: '/',
    word: 'filter',
    help: 'show only rows with these words; !word hides the rows that have it',
    views: listViews,
  },
  {
    command: 'prompt',
    keys: [':'],
    label: ':',
    word: 'go to',
    help: ':testnets :nodes :blocks :experiments :run FILE :NAME :quit',
  },
  { command: 'sort', keys: ['s'], label: 's', word: 'sort', help: 'sort by the next column', views: listViews },
  { command: 'reverse', keys: ['S'], label: 'S', word: 'reverse', help: 'reverse the order', views: listViews },
  {
    command: 'describe',
    keys: ['d'],
    label: 'd',
    word: 'describe',
    help: 'everything known about the node',
    views: ['testnet', 'node'],
  },
  { command: 'logs', keys: ['l'], label: 'l', word: 'log', help: 'the log of the node', views: ['testnet', 'node'] },
  {
    command: 'experiments',
    keys: ['x'],
    label: 'x',
    word: 'experiments',
    help: 'the experiments: phase, faults, findings, timeline',
    views: testnetViewsExcept('experiments'),
  },
  {
    command: 'blocks',
    keys: ['b'],
    label: 'b',
    word: 'blocks',
    help: 'the latest blocks of every chain',
    views: testnetViewsExcept('blocks'),
  },
  {
    command: 'run',
    keys: ['r'],
    label: 'r',
    word: 'run',
    help: 'choose an experiment and run it; :run FILE runs your own',
    views: ['testnet', 'node', 'experiments', 'blocks'],
    changesTestnet: true,
  },
  {
    command: 'abort',
    keys: ['ctrl-d'],
    label: 'ctrl-d',
    word: 'abort',
    help: 'abort the running experiment; asks first',
    views: ['testnet', 'experiments'],
    changesTestnet: true,
  },
  { command: 'help', keys: ['?'], label: '?', word: 'help', help: 'this page', views: allButHelp },
  {
    command: 'suspend',
    keys: ['ctrl-z'],
    label: 'ctrl-z',
    word: 'suspend',
    help: 'back to the shell; `fg` returns here',
  },
  {
    command: 'quit',
    keys: ['q', 'ctrl-c'],
    label: 'q',
    word: 'quit',
    help: 'quit; the testnet keeps running',
    views: allButHelp,
  },
]

/** Returns the bindings that work in a view. */
export const bindingsOf = (kind: ViewKind, readonly: boolean): readonly Binding[] =>
  bindings.filter(({ views, changesTestnet }) => (views?.includes(kind) ?? true) && !(readonly && changesTestnet))

/** Returns the command of a key in a view, or undefined if the key does nothing there. */
export const commandOf = (key: string, kind: ViewKind, readonly: boolean): Command | undefined =>
  bindingsOf(kind, readonly).find(({ keys }) => keys.includes(key))?.command
