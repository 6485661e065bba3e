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
  /** Names of keys from input/parser.ts. */
  readonly keys: readonly string[]
  /** How the keys are shown. */
  readonly label: string
  /** One word for the last line of the screen. */
  readonly word: string
  /** The line on the help page; empty when another binding's line covers the key. */
  readonly help: string
  /** Views in which the key works; all by default. */
  readonly views?: readonly ViewKind[]
  /** Disabled by --readonly. */
  readonly changes?: true
}

const lists: readonly ViewKind[] = ['testnets', 'testnet', 'experiments', 'library', 'blocks']
const ofTestnet: readonly ViewKind[] = ['testnet', 'node', 'log', 'describe', 'experiments', 'library', 'blocks']
const notInHelp: readonly ViewKind[] = ['testnets', ...ofTestnet]
const except = (kind: ViewKind): readonly ViewKind[] => ofTestnet.filter(each => each !== kind)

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
    changes: true,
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
    views: lists,
  },
  {
    command: 'prompt',
    keys: [':'],
    label: ':',
    word: 'go to',
    help: ':testnets :nodes :blocks :experiments :run FILE :NAME :quit',
  },
  { command: 'sort', keys: ['s'], label: 's', word: 'sort', help: 'sort by the next column', views: lists },
  { command: 'reverse', keys: ['S'], label: 'S', word: 'reverse', help: 'reverse the order', views: lists },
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
    views: except('experiments'),
  },
  {
    command: 'blocks',
    keys: ['b'],
    label: 'b',
    word: 'blocks',
    help: 'the latest blocks of every chain',
    views: except('blocks'),
  },
  {
    command: 'run',
    keys: ['r'],
    label: 'r',
    word: 'run',
    help: 'choose an experiment and run it; :run FILE runs your own',
    views: ['testnet', 'node', 'experiments', 'blocks'],
    changes: true,
  },
  {
    command: 'abort',
    keys: ['ctrl-d'],
    label: 'ctrl-d',
    word: 'abort',
    help: 'abort the running experiment; asks first',
    views: ['testnet', 'experiments'],
    changes: true,
  },
  { command: 'help', keys: ['?'], label: '?', word: 'help', help: 'this page', views: notInHelp },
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
    views: notInHelp,
  },
]

/** The bindings of a view. */
export const bindingsOf = (kind: ViewKind, readonly: boolean): readonly Binding[] =>
  bindings.filter(({ views, changes }) => (views?.includes(kind) ?? true) && !(readonly && changes))

export const commandOf = (key: string, kind: ViewKind, readonly: boolean): Command | undefined =>
  bindingsOf(kind, readonly).find(({ keys }) => keys.includes(key))?.command
