import { expect, test } from 'vitest'
import type { NodeEvent } from '../api/observing/observation.ts'
import type { Feed, OnFeed } from '../sdk/watch/feed.ts'
import { printChanges } from './plain-lines.ts'

test('prints each event once, also if it arrives late or shares its time with a routine one', async () => {
  const events = [
    { kind: 'sync', state: 'started', at: 2_000, height: 1, target: 9 },
    { kind: 'reorg', at: 2_000, depth: 1 },
    { kind: 'sync', state: 'started', at: 1_000, height: 0, target: 1 },
  ] as NodeEvent[]
  const feed = (emit: OnFeed): Feed => ({
    setFocus: () => {
      for (const event of events) emit({ kind: 'node-event', testnet: 'net', node: 'a-0', event })
    },
    close: () => {},
  })
  const lines: string[] = []
  await printChanges({ testnet: 'net', feed, terminal: { out: line => lines.push(line) }, signal: AbortSignal.abort() })
  expect(lines).toEqual([
    '1970-01-01T00:00:02.000Z a-0 syncing from 1 to 9',
    '1970-01-01T00:00:01.000Z a-0 syncing from 0 to 1',
  ])
})
