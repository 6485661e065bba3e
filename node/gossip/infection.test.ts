import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  attemptLimit,
  type InfectionEffect,
  type InfectionEvent,
  type InfectionOptions,
  InfectionTable,
  MAX_ACTIVE_ITEMS,
  MAX_FETCHES_PER_PEER,
} from './infection.ts'

const options: InfectionOptions = {
  infectionTarget: 3,
  saturation: 0.8,
  answerTimeoutMs: 10_000,
  fetchTimeoutMs: 5_000,
  judgeTimeoutMs: 60_000,
  finishedEntryMs: 60_000,
}
const seeded = (seed: number) => {
  let state = seed % 2_147_483_646 || 1
  return () => {
    state = (state * 48_271) % 2_147_483_647
    return state / 2_147_483_647
  }
}
const names = (count: number) => Array.from({ length: count }, (_, i) => `p${i}`)

function tableOf(peers: number, own: Partial<InfectionOptions> = {}): InfectionTable {
  const table = new InfectionTable({ ...options, ...own }, seeded(7))
  for (const peer of names(peers)) table.step({ kind: 'joined', peer }, 0)
  return table
}
const offered = (effects: readonly InfectionEffect[]) =>
  effects.flatMap(effect => (effect.kind === 'offer' ? effect.to : []))
const reason = (effects: readonly InfectionEffect[]) =>
  effects.flatMap(effect => (effect.kind === 'finished' ? effect.reason : []))[0]

describe('spreading, by the examples of the specification', () => {
  test.each([
    [3, 0.8, 15],
    [5, 0.8, 25],
    [3, 0, 3],
    [2, 0.9, 20],
    [1, 0.99, 100],
    [3, 0.985, 200],
  ])('a target of %i at a saturation of %d asks at most %i peers', (infectionTarget, saturation, limit) => {
    expect(attemptLimit({ ...options, infectionTarget, saturation })).toBe(limit)
  })

  test('k peers are asked at once, and k new infections end it', () => {
    const table = tableOf(50)
    const asked = offered(table.step({ kind: 'held', item: 'a' }, 0))
    expect(asked).toHaveLength(3)
    const answers = asked.map(from => table.step({ kind: 'answered', item: 'a', from, known: false }, 1))
    expect(answers.map(effects => effects[0])).toEqual(asked.map(to => ({ kind: 'send', item: 'a', to })))
    expect(answers.map(reason)).toEqual([undefined, undefined, 'infected'])
  })

  test('every peer that has it already is replaced by another, up to 15 in all', () => {
    const table = tableOf(50)
    const waiting = offered(table.step({ kind: 'held', item: 'a' }, 0))
    const asked = [...waiting]
    let ending: string | undefined
    for (let from = waiting.shift(); from !== undefined; from = waiting.shift()) {
      const effects = table.step({ kind: 'answered', item: 'a', from, known: true }, 1)
      expect(offered(effects)).toHaveLength(asked.length < 15 ? 1 : 0)
      waiting.push(...offered(effects))
      asked.push(...offered(effects))
      ending = reason(effects)
    }
    expect(ending).toBe('saturated')
    expect(new Set(asked).size).toBe(15)
  })

  test('a peer that does not answer counts as a holder; one that is gone is replaced at once', () => {
    const table = tableOf(5, { answerTimeoutMs: 100 })
    const [silent, gone, last] = offered(table.step({ kind: 'held', item: 'a' }, 0))
    expect(offered(table.step({ kind: 'gone', peer: gone! }, 50))).toHaveLength(1)
    table.step({ kind: 'answered', item: 'a', from: last!, known: false }, 60)
    expect(offered(table.step({ kind: 'tick' }, 100))).toHaveLength(1)
    expect(table.step({ kind: 'answered', item: 'a', from: silent!, known: false }, 101)).toEqual([])
    expect(reason(table.step({ kind: 'tick' }, 300))).toBe('no-peers-left')
  })

  test('offers that cross are answers', () => {
    const table = tableOf(4)
    const [first] = offered(table.step({ kind: 'held', item: 'a' }, 0))
    const effects = table.step({ kind: 'offered', item: 'a', from: first! }, 1)
    expect(effects[0]).toEqual({ kind: 'answer', item: 'a', to: first, known: true })
    expect(offered(effects)).toHaveLength(1)
  })

  test('a finished item is known for a while, and then forgotten', () => {
    const table = tableOf(0)
    expect(reason(table.step({ kind: 'held', item: 'a' }, 0))).toBe('no-peers-left')
    const answer = (now: number) => {
      table.step({ kind: 'tick' }, now)
      return table.step({ kind: 'offered', item: 'a', from: 'p' }, now)[0]
    }
    expect(answer(59_999)).toMatchObject({ known: true })
    expect(answer(60_000)).toMatchObject({ known: false })
  })
})

describe('fetching', () => {
  test('an unknown item is fetched from its source, validated, and offered only to others', () => {
    const table = tableOf(3)
    expect(table.step({ kind: 'offered', item: 'a', from: 'p0' }, 0)).toEqual([
      { kind: 'answer', item: 'a', to: 'p0', known: false },
    ])
    expect(table.step({ kind: 'offered', item: 'a', from: 'p1' }, 1)).toEqual([
      { kind: 'answer', item: 'a', to: 'p1', known: true },
    ])
    expect([table.awaits('a', 'p0'), table.awaits('a', 'p1'), table.awaits('a', 'p2')]).toEqual([true, true, false])
    table.step({ kind: 'arrived', item: 'a' }, 2)
    expect(table.awaits('a', 'p0')).toBe(false)
    expect(offered(table.step({ kind: 'held', item: 'a' }, 3))).toEqual(['p2'])
  })

  test('when a holder does not send it, the next is asked, and the last failure drops the item', () => {
    const table = tableOf(3)
    for (const from of ['p0', 'p1', 'p2']) table.step({ kind: 'offered', item: 'a', from }, 0)
    table.step({ kind: 'gone', peer: 'p1' }, 1)
    expect(table.step({ kind: 'tick' }, 4_999)).toEqual([])
    expect(table.step({ kind: 'tick' }, 5_000)).toEqual([
      { kind: 'unserved', item: 'a', by: 'p0' },
      { kind: 'fetch', item: 'a', from: 'p2' },
    ])
    table.step({ kind: 'arrived', item: 'a' }, 5_001)
    expect(table.step({ kind: 'unserved', item: 'a', from: 'p2' }, 5_002)).toEqual([
      { kind: 'unserved', item: 'a', by: 'p2' },
      { kind: 'finished', item: 'a', reason: 'unavailable' },
    ])
    expect(table.step({ kind: 'offered', item: 'a', from: 'p0' }, 5_003)[0]).toMatchObject({ known: false })
  })

  test('a refused item is not fetched again', () => {
    const table = tableOf(2)
    table.step({ kind: 'offered', item: 'a', from: 'p0' }, 0)
    table.step({ kind: 'arrived', item: 'a' }, 1)
    expect(reason(table.step({ kind: 'refused', item: 'a' }, 2))).toBe('refused')
    expect(table.step({ kind: 'offered', item: 'a', from: 'p1' }, 3)).toMatchObject([{ known: true }])
  })

  test('no peer can fill the table with invented items, and our own items always find room', () => {
    const table = tableOf(20)
    for (const from of names(20)) {
      for (let i = 0; i <= MAX_FETCHES_PER_PEER; i++) table.step({ kind: 'offered', item: `${from}/${i}`, from }, 0)
      expect(table.usage.active).toBeLessThanOrEqual(MAX_ACTIVE_ITEMS)
    }
    expect(table.usage.active).toBe(MAX_ACTIVE_ITEMS)
    expect(offered(table.step({ kind: 'held', item: 'ours' }, 0))).toHaveLength(3)
    expect(table.usage.active).toBe(MAX_ACTIVE_ITEMS)
  })
})

const peer = fc.integer({ min: 0, max: 24 }).map(n => `p${n}`)
const item = fc.constantFrom('a', 'b', 'c')
const event: fc.Arbitrary<InfectionEvent> = fc.oneof(
  fc.record({ kind: fc.constantFrom('joined' as const, 'gone' as const), peer }),
  fc.record({ kind: fc.constantFrom('offered' as const, 'unserved' as const), item, from: peer }),
  fc.record({ kind: fc.constantFrom('arrived' as const, 'held' as const, 'refused' as const), item }),
  fc.record({ kind: fc.constant('answered' as const), item, from: peer, known: fc.boolean() }),
  fc.record({ kind: fc.constant('tick' as const) }),
)

describe('with random events', () => {
  test('no peer is asked twice, no bound is passed, and every item ends', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(event, fc.integer({ min: 0, max: 2_000 })), { maxLength: 300 }),
        fc.integer({ min: 1, max: 5 }),
        fc.integer({ min: 0, max: 90 }),
        fc.integer(),
        (events, infectionTarget, percent, seed) => {
          const own = { ...options, infectionTarget, saturation: percent / 100 }
          const table = new InfectionTable(own, seeded(Math.abs(seed)))
          /** Peers asked about an item since it last became active. */
          const asked = new Map<string, Set<string>>()
          const connected = new Set<string>()
          let now = 0
          const check = (event: InfectionEvent) => {
            if (event.kind === 'joined') connected.add(event.peer)
            if (event.kind === 'gone') connected.delete(event.peer)
            for (const effect of table.step(event, now)) {
              if (effect.kind === 'finished') asked.delete(effect.item)
              if (effect.kind !== 'offer') continue
              const before = asked.get(effect.item) ?? new Set()
              expect(before.has(effect.to)).toBe(false)
              expect(connected.has(effect.to)).toBe(true)
              asked.set(effect.item, before.add(effect.to))
              expect(before.size).toBeLessThanOrEqual(attemptLimit(own))
            }
          }
          for (const [event, elapsed] of events) {
            now += elapsed
            check(event)
          }
          // No more answers: time-outs alone must end everything.
          for (let i = 0; i < 400 && table.usage.active > 0; i++) {
            now += 10_000
            check({ kind: 'tick' })
          }
          now += options.finishedEntryMs
          check({ kind: 'tick' })
          expect(table.usage).toEqual({ active: 0, finished: 0, fetches: 0 })
        },
      ),
    )
  })

  test('an item reaches nearly all nodes, at a cost per node that does not grow with the network', () => {
    const small = spread(40, 10)
    const large = spread(160, 10)
    for (const { reached } of [small, large]) expect(reached).toBeGreaterThan(0.99)
    expect(large.offers / small.offers).toBeLessThan(1.1)
  })
})

/** Share of the nodes an item reaches, and offers a node makes for it, when all are connected with all. */
function spread(nodes: number, rounds: number): { reached: number; offers: number } {
  let reached = 0
  let offers = 0
  for (let round = 0; round < rounds; round++) {
    const tables = new Map(
      names(nodes).map((id, i) => [id, new InfectionTable(options, seeded(round * 1_000 + i + 1))]),
    )
    for (const [id, table] of tables)
      for (const peer of tables.keys()) if (peer !== id) table.step({ kind: 'joined', peer }, 0)
    const queue: { from: string; effect: InfectionEffect }[] = []
    const feed = (id: string, event: InfectionEvent) => {
      for (const effect of tables.get(id)!.step(event, 0)) queue.push({ from: id, effect })
    }
    feed('p0', { kind: 'held', item: 'a' })
    reached++
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      const { from, effect } = next
      if (effect.kind === 'offer') {
        offers++
        feed(effect.to, { kind: 'offered', item: 'a', from })
      } else if (effect.kind === 'answer') feed(effect.to, { kind: 'answered', item: 'a', from, known: effect.known })
      else if (effect.kind === 'send') {
        reached++
        feed(effect.to, { kind: 'arrived', item: 'a' })
        feed(effect.to, { kind: 'held', item: 'a' })
      }
    }
  }
  return { reached: reached / rounds / nodes, offers: offers / rounds / nodes }
}

test('a sweep offers an item to the remaining peers, although enough peers called it new', () => {
  const table = tableOf(20)
  const first = offered(table.step({ kind: 'held', item: 'a', awaitsSweep: true }, 0))
  const answer = (from: string, known: boolean) => table.step({ kind: 'answered', item: 'a', from, known }, 1)
  expect(reason(first.flatMap(from => answer(from, false)))).toBeUndefined()
  const rest = offered(table.step({ kind: 'sweep', item: 'a' }, 1))
  expect([...first, ...rest].sort()).toEqual(names(20).sort())
  expect(reason(rest.flatMap(from => answer(from, true)))).toBe('infected')
  expect(table.usage.active).toBe(0)
})
