// `trellis watch --plain` prints a line whenever something changes, for pipes, log files and screen readers.
import type { Feed, OnFeed } from '../sdk/watch/feed.ts'
import { testnetKeyOf } from '../sdk/watch/picture.ts'
import { nodeEventLine, update } from '../sdk/watch/state.ts'
import { type DashboardState, initialState } from './model/state.ts'
import { type StateLine, stateLine } from './model/state-line.ts'

/** If only the height changes, a line is printed at most this often. */
const HEIGHT_EVERY_MS = 5_000

export interface LinesOptions {
  readonly testnet: string | undefined
  readonly feed: (emit: OnFeed) => Feed
  readonly terminal: { out(line: string): void }
  readonly signal: AbortSignal
}

/** Prints the changes of one testnet, or of all if `testnet` is undefined, until the signal aborts. */
export async function printChanges({ testnet, feed, terminal, signal }: LinesOptions): Promise<void> {
  let state: DashboardState = initialState('', true, testnet)
  const lastPrinted = new Map<string, { readonly key: string; readonly at: number }>()
  const print = (subject: string, { key, text }: StateLine): void => {
    const last = lastPrinted.get(subject)
    const now = Date.now()
    if (last?.key === key && now - last.at < HEIGHT_EVERY_MS) return
    lastPrinted.set(subject, { key, at: now })
    terminal.out(`${new Date(now).toISOString()} ${text}`)
  }
  const source = feed(event => {
    state = update(state, event)
    if (event.kind === 'testnet') print('testnet', stateLine(event.picture))
    if (event.kind === 'lost') print('testnet', { key: `lost ${event.reason}`, text: event.reason })
    if (event.kind === 'testnets' && testnet === undefined) {
      for (const report of event.reports) print(testnetKeyOf(report), stateLine({ report, experiments: [] }))
      if (event.reports.length === 0) print('', { key: event.note, text: event.note })
    }
    if (event.kind === 'node-event' && event.testnet === testnet) {
      const line = nodeEventLine(state, event.node, event.event)
      if (line) terminal.out(`${new Date(line.at).toISOString()} ${line.node} ${line.text}`)
    }
  })
  source.setFocus({ testnet, node: undefined, blocks: 0 })
  if (!signal.aborted) await new Promise<void>(resolve => signal.addEventListener('abort', () => resolve()))
  source.close()
}
