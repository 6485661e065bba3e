import { expect, test } from 'vitest'
import { healthyRun, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { historyOf } from '../history-of.ts'
import { reorgEffect } from './effect.ts'

// The cut of the healthy run is a reorg of five blocks at b and d.
test.each<[string, boolean | null, string[]]>([
  ['stays on its branch', true, ['r25', 'r24']],
  ['lengthens its branch', true, ['r27', 'r26', 'r25', 'r24']],
  ['leaves its branch without a report', null, ['l27', 'l26', 'l25', 'l24']],
])('a selected node that %s had the reorg: %s', (_, holds, recent) => {
  const run = healthyRun()
  run.events = run.events.filter(({ event }) => event.kind !== 'reorg')
  const ref = (hash: string) => ({ hash, height: Number(hash.slice(1)) })
  run.windows[0]!.reorg = { fork: ref('m20'), lost: ref('r25'), won: ref('l30') }
  for (const { node, at, status } of run.samples)
    if (status && node === 'd' && at > times.lifted) Object.assign(status, { head: ref(recent[0]!), recent })
  const history = historyOf(run)
  const window = history.windows[0]!
  const fault = { ...window.compiled.fault, action: { kind: 'reorg', depth: 5, newBlocks: 6 } as const }
  const compiled = { ...window.compiled, fault, selected: new Set(['d']) }
  expect(reorgEffect(history, { ...window, compiled }).holds).toBe(holds)
})
