// A script on two chains, in virtual time.
// @module-tag untimed

import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, test, vi } from 'vitest'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import type { BridgeRoute, Transfer } from '../../api/testnet/bridge.ts'
import { joinTestnets } from '../../api/testnet/several-testnets.ts'
import { testnetSchema } from '../../api/testnet/testnet.ts'
import { experimentSchema, type FaultSpec } from '../../chaos/experiment/schema.ts'
import type { JournalEntry } from '../../chaos/journal/entries.ts'
import { RecordFold } from '../../chaos/journal/fold.ts'
import { journalInto, parseJournal } from '../../chaos/journal/lines.ts'
import { type RouteEnd, RouteWatch } from '../../chaos/runner/chains/route-watch.ts'
import { recordExperiment } from '../../chaos/runner/chains/run.ts'
import type { Session } from '../../chaos/runner/session.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { Script } from '../../sdk/script.ts'
import { resolveRun } from '../../testnet/experiments/experiment-parts.ts'
import { runWith } from '../fixtures/chaos/record-changes.ts'
import { startToyNetwork, ToyNetwork } from './toy-network.ts'

vi.mock('node:timers/promises', () => import('../../sim/stubs/timers.ts'))

const documentOf = (kind: string, name: string, spec: object) => ({
  apiVersion: API_VERSION,
  kind,
  metadata: { name },
  spec,
})
const testnetOf = (name: string, more = {}) =>
  testnetSchema.parse(
    documentOf('Testnet', name, {
      chain: { blockInterval: '500ms' },
      groups: [{ name: 'v', role: 'validator' }],
      ...more,
    }),
  )
const cutOf = (testnet: string): FaultSpec => ({
  name: testnet,
  select: { testnet },
  partition: { shape: 'halves', direction: 'both' },
})
const isCut = (toy: ToyNetwork): boolean => toy.nodes.some(({ rows }) => rows.size > 0)

function instantRoute(isRelaying = () => true): BridgeRoute {
  const transfers: Transfer[] = []
  return {
    from: 'toy',
    to: 'hub',
    hasTotals: false,
    send: async ({ amount }) =>
      void transfers.push({
        id: `${amount}`,
        sent: `${amount}`,
        arrived: isRelaying() ? [`${amount}`] : [],
        refunded: [],
      }),
    read: async () => ({ transfers }),
  }
}

/** Starts a script whose first fault cuts `hub`, which is the second chain. */
async function startScript() {
  const toy = startToyNetwork()
  const hub = new ToyNetwork(['a', 'b', 'c', 'd'], 'hub')
  const targets = [toy.target(), hub.target()]
  const testnet = joinTestnets([testnetOf('toy', { bridges: [{ name: 'way', to: 'hub' }] }), testnetOf('hub')])
  const spec = { testnet: 'toy', faults: [{ ...cutOf('hub'), duration: '2m' }], heal: { observe: '1s' } }
  const experiment = experimentSchema.parse(documentOf('ChaosExperiment', 'script', spec))
  const { experiments, bridges } = resolveRun(experiment, testnet)
  const script = new Script(cutOf('hub'))
  const lines: string[] = []
  const ended = recordExperiment({
    chains: targets.map((target, index) => ({ target, experiment: experiments[index]! })),
    bridges: {
      routes: bridges.map(({ name, withinMs }) => ({ bridge: name, withinMs, route: instantRoute() })),
      variablesAt: targets.map(() => () => ({})),
    },
    script: { read: async () => script.state, everyMs: 20, resolve: faults => resolveRun(experiment, testnet, faults) },
    journal: journalInto(line => lines.push(line)),
    onProgress: ({ faults }) => {
      for (const { name, state } of faults)
        if (state === 'active' || state === 'over') script.report(name, { isOver: state === 'over' })
    },
  })
  const reach = (name: string, stage: 'in force' | 'over') =>
    Promise.race([ended, script.reached(name, stage, new AbortController().signal)])
  await reach('hub', 'in force')
  return { toy, hub, script, reach, stored: ended.then(() => parseJournal(lines.join(''))) }
}

test('a script cuts one chain and then the other, and the run is judged as a file with those times would be', async () => {
  const { toy, hub, script, reach, stored } = await startScript()
  expect([toy, hub].map(isCut)).toEqual([false, true])
  await delay(2_000)
  script.lift('hub')
  await reach('hub', 'over')
  script.add(cutOf('toy'))
  await reach('toy', 'in force')
  expect([toy, hub].map(isCut)).toEqual([true, false])
  await delay(1_500)
  script.complete()
  const record = await stored
  const times = record.experiment.faults.map(({ atMs, durationMs }) => ({ atMs, durationMs }))
  expect(record.others?.[0]?.experiment.faults).toMatchObject(times)
  expect(record.routes?.[0]?.withinMs).toBeCloseTo(62_000, -3)
  expect(judge(record).reason).toMatch(/^toy and hub are healthy; \d+ transfers from toy to hub arrived once/)
})

test.each([
  [{}, 160_000],
  [{ within: '20s' }, 20_000],
])('with %j, a transfer after a reorg whose cut lasted 100 s has %d ms', (fields, expectedMs) => {
  const testnet = joinTestnets([
    testnetOf('toy', { bridges: [{ name: 'way', to: 'hub', ...fields }] }),
    testnetOf('hub'),
  ])
  const spec = { testnet: 'toy', faults: [{ name: 'fork', reorg: { depth: 6 } }] }
  const { bridges } = resolveRun(experimentSchema.parse(documentOf('ChaosExperiment', 'reorg', spec)), testnet)
  const { withinMs, afterCut } = bridges[0]!
  const fold = new RecordFold({ kind: 'run', record: runWith() } as JournalEntry)
  const session = { record: fold.record, recorder: { append: (entry: JournalEntry) => fold.apply(entry) } } as Session
  const end = { session } as RouteEnd
  const ends = new Map(['toy', 'hub'].map(name => [name, end]))
  const watch = new RouteWatch(session, { bridge: 'way', withinMs, afterCut, route: instantRoute() }, ends)
  watch.allowForCut(100_000)
  expect(watch.record.withinMs).toBe(expectedMs)
})

test('a fault on a testnet that the run lacks ends the script, and lifts the faults of all chains', async () => {
  const { hub, script, stored } = await startScript()
  script.add(cutOf('far'))
  expect(judge(await stored)).toMatchObject({
    result: 'inconclusive',
    reason: expect.stringContaining('not part of the run'),
  })
  expect(isCut(hub)).toBe(false)
})

describe('while the second chain goes on to its boundary at height 150', () => {
  /** `breaks` gets the first chain, and a test of whether the second has crossed. It returns whether the bridge still relays. */
  async function verdictWith(breaks: (toy: ToyNetwork, hasCrossed: () => boolean) => () => boolean) {
    const toy = startToyNetwork()
    const hub = new ToyNetwork(['a', 'b', 'c', 'd'], 'hub')
    const calendar = [{ name: 'fork', unit: 'blocks', at: 150 } as const]
    const targets = [toy.target(), hub.target({ testnet: { ...hub.facts, calendar } })]
    const bridge = { name: 'way', to: 'hub', within: '5s' }
    const testnet = joinTestnets([testnetOf('toy', { bridges: [bridge] }), testnetOf('hub')])
    const spec = { testnet: 'toy', faults: [{ ...cutOf('hub'), duration: '1s' }], heal: { observe: '1s' } }
    const experiment = experimentSchema.parse(documentOf('ChaosExperiment', 'fork', spec))
    const { experiments, bridges } = resolveRun(experiment, testnet)
    const route = instantRoute(breaks(toy, () => hub.node('a').head.height >= 150))
    const record = await recordExperiment({
      chains: experiments.map((experiment, index) => ({ experiment, target: targets[index] ?? toy.target() })),
      bridges: {
        routes: bridges.map(({ name, withinMs }) => ({ bridge: name, withinMs, route })),
        variablesAt: targets.map(() => () => ({})),
      },
    })
    return judge(record)
  }

  test('sound chains pass', async () => expect((await verdictWith(() => () => true)).result).toBe('passed'))

  test('a bridge that stops there fails', async () => {
    const verdict = await verdictWith((_, hasCrossed) => () => !hasCrossed())
    expect(verdict).toMatchObject({ result: 'failed', cause: { finding: 'bridge-way' } })
  })

  test('a node of the first chain that hangs then fails', async () => {
    const verdict = await verdictWith((toy, hasCrossed) => {
      setInterval(() => hasCrossed() && toy.node('c').kill(), 100)
      return () => true
    })
    expect(verdict).toMatchObject({ result: 'failed', reason: expect.stringContaining('c hung') })
  })
})
