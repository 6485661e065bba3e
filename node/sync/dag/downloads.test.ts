import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Rng } from '../../../foundation/math/random.ts'
import {
  type DownloadEffect,
  type DownloadEvent,
  Downloads,
  MAX_PARALLEL,
  MAX_PARALLEL_PER_SOURCE,
  MAX_TRIES_PER_SOURCE,
  MAX_WAITING_BYTES,
} from './downloads.ts'
import type { BlockSummary } from './summary.ts'

const block = (hash: string, height: number, ...parents: string[]): BlockSummary => ({ hash, height, parents })
const chain = (length: number) => Array.from({ length }, (_, at) => block(`b${at + 1}`, at + 1, `b${at}`))
const seeded = (seed: number): Rng => {
  let state = (Math.abs(seed) % 2_147_483_646) + 1
  return () => {
    state = (state * 48_271) % 2_147_483_647
    return state / 2_147_483_647
  }
}

/** Downloads for a chain that begins at `b0`, in virtual time. */
class World {
  readonly chain = new Set(['b0'])
  readonly downloads = new Downloads(hash => this.chain.has(hash))
  readonly rng: Rng
  now = 0

  constructor(seed = 1) {
    this.rng = seeded(seed)
  }

  feed(event: DownloadEvent): DownloadEffect[] {
    if (event.kind === 'judged' && event.verdict === 'imported') this.chain.add(event.hash)
    return this.downloads.step(event, this.now, this.rng)
  }

  schedule(summaries: readonly BlockSummary[], from: string, ...relay: string[]): DownloadEffect[] {
    return this.feed({ kind: 'schedule', summaries, from: [from], relay: new Set(relay) })
  }

  after(ms: number): DownloadEffect[] {
    this.now += ms
    return this.feed({ kind: 'tick' })
  }
}

const of = <Kind extends DownloadEffect['kind']>(kind: Kind, effects: readonly DownloadEffect[]) =>
  effects.filter((effect): effect is Extract<DownloadEffect, { kind: Kind }> => effect.kind === kind)

describe('downloads', () => {
  test('fetches in parallel from several sources, and imports parents first', () => {
    const world = new World()
    const first = world.schedule(chain(20), 'a')
    expect(of('fetch', first)).toHaveLength(MAX_PARALLEL_PER_SOURCE)
    const more = world.schedule(chain(20), 'b')
    expect(of('fetch', more).every(({ from }) => from === 'b')).toBe(true)
    // The second block is there before the first: it waits.
    expect(of('import', world.feed({ kind: 'fetched', hash: 'b2', from: 'a', bytes: 1 }))).toEqual([])
    const next = (event: DownloadEvent) => of('import', world.feed(event)).map(({ hash }) => hash)
    expect(next({ kind: 'fetched', hash: 'b1', from: 'a', bytes: 1 })).toEqual(['b1'])
    expect(next({ kind: 'judged', hash: 'b1', verdict: 'imported' })).toEqual(['b2'])
  })

  test.each(['later', 'wrong-body'] as const)('ignores the verdict %s on a block that was scheduled again', verdict => {
    const world = new World()
    world.schedule(chain(1), 'a')
    expect(world.feed({ kind: 'judged', hash: 'b1', verdict })).toEqual([])
    expect(of('import', world.after(1_000))).toEqual([])
    expect(of('import', world.feed({ kind: 'fetched', hash: 'b1', from: 'a', bytes: 1 }))).toHaveLength(1)
  })

  test('a promised block is relayed once the chain has it, others are not', () => {
    const world = new World()
    world.schedule(chain(2), 'a', 'b2')
    for (const hash of ['b1', 'b2']) world.feed({ kind: 'fetched', hash, from: 'a', bytes: 1 })
    expect(of('relay', world.feed({ kind: 'judged', hash: 'b1', verdict: 'imported' }))).toEqual([])
    expect(of('relay', world.feed({ kind: 'judged', hash: 'b2', verdict: 'imported' }))).toHaveLength(1)
    expect(world.downloads.size).toBe(0)
  })

  test('a source that fails is retried with backoff, another is asked at once', () => {
    const world = new World()
    world.schedule(chain(1), 'a')
    const fail = (from: string) => world.feed({ kind: 'fetch-failed', hash: 'b1', from, lies: false })
    expect(of('fetch', fail('a'))).toEqual([])
    expect(of('fetch', world.after(100))).toEqual([])
    expect(of('fetch', world.schedule(chain(1), 'b')).map(({ from }) => from)).toEqual(['b'])
    fail('b')
    expect(of('fetch', world.after(10_000))).toHaveLength(1)
  })

  test('an item without sources is dropped with its descendants only, and may be scheduled again', () => {
    const world = new World()
    const side = block('side', 1, 'b0')
    world.schedule([...chain(3), side], 'a')
    for (const hash of ['b2', 'b3']) world.feed({ kind: 'fetched', hash, from: 'a', bytes: 1 })
    const dropped: DownloadEffect[] = []
    for (let tries = 0; tries < MAX_TRIES_PER_SOURCE; tries++) {
      dropped.push(...world.feed({ kind: 'fetch-failed', hash: 'b1', from: 'a', lies: false }))
      world.after(10_000)
    }
    expect(of('dropped', dropped)).toEqual([
      { kind: 'dropped', hash: 'b1', reason: 'no-source' },
      { kind: 'dropped', hash: 'b2', reason: 'parent' },
      { kind: 'dropped', hash: 'b3', reason: 'parent' },
    ])
    expect(world.downloads.get('side')).toBe(side)
    world.schedule(chain(3), 'b')
    expect(world.downloads.size).toBe(4)
  })

  test('a source without the block that it offered is reported and dropped', () => {
    const world = new World()
    world.schedule(chain(1), 'a')
    const effects = world.feed({ kind: 'fetch-failed', hash: 'b1', from: 'a', lies: true })
    expect(of('lied', effects)).toEqual([{ kind: 'lied', peer: 'a', hash: 'b1' }])
    expect(world.downloads.size).toBe(0)
  })

  test('a wrong body is fetched from another peer', () => {
    const world = new World()
    world.schedule(chain(1), 'a')
    world.schedule(chain(1), 'b')
    world.feed({ kind: 'fetched', hash: 'b1', from: 'a', bytes: 1 })
    const effects = world.feed({ kind: 'judged', hash: 'b1', verdict: 'wrong-body' })
    expect(of('lied', effects).map(({ peer }) => peer)).toEqual(['a'])
    expect(of('fetch', effects).map(({ from }) => from)).toEqual(['b'])
  })

  test('a refused block is not fetched again', () => {
    const world = new World()
    world.schedule(chain(2), 'a')
    world.feed({ kind: 'fetched', hash: 'b1', from: 'a', bytes: 1 })
    const effects = world.feed({ kind: 'judged', hash: 'b1', verdict: 'invalid' })
    expect(of('dropped', effects).map(({ reason }) => reason)).toEqual(['invalid', 'parent'])
    expect(world.schedule(chain(2), 'b')).toEqual([])
    expect(world.downloads.size).toBe(0)
  })

  test('an early block is given to the chain again, but not for ever', () => {
    const world = new World()
    world.schedule(chain(1), 'a')
    let effects = world.feed({ kind: 'fetched', hash: 'b1', from: 'a', bytes: 1 })
    let times = 0
    while (of('import', effects).length > 0) {
      times++
      expect(times).toBeLessThan(100)
      effects = [...world.feed({ kind: 'judged', hash: 'b1', verdict: 'later' }), ...world.after(10_000)]
    }
    expect(times).toBeGreaterThan(1)
    expect(of('dropped', effects)).toEqual([{ kind: 'dropped', hash: 'b1', reason: 'late' }])
  })

  test('bodies that wait for their parents are bounded: then only the oldest block is fetched', () => {
    const world = new World()
    world.schedule(chain(100), 'a')
    const fetched = world.schedule(chain(100), 'b')
    expect(fetched.length).toBeGreaterThan(0)
    const effects = world.feed({ kind: 'fetched', hash: 'b2', from: 'a', bytes: MAX_WAITING_BYTES + 1 })
    expect(of('fetch', effects).length).toBeLessThanOrEqual(1)
  })
})

test('every item finishes within the bounds, whatever the sources and the chain do', async () => {
  const outcomes = fc.constantFrom('good', 'good', 'good', 'fails', 'lies', 'invalid', 'later', 'wrong-body', 'gone')
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 60 }),
      fc.array(outcomes, { minLength: 1, maxLength: 80 }),
      fc.integer(),
      (length, plan, seed) => {
        const world = new World(seed)
        const open: DownloadEffect[] = []
        const fetching = new Map<string, string>()
        let index = 0
        const take = (effects: readonly DownloadEffect[]) => {
          for (const effect of effects) {
            if (effect.kind === 'dropped') fetching.delete(effect.hash)
            if (effect.kind === 'fetch') fetching.set(effect.hash, effect.from)
            if (effect.kind === 'import') {
              const parents = chain(length).find(({ hash }) => hash === effect.hash)!.parents
              for (const parent of parents) expect(world.chain).toContain(parent)
            }
            if (effect.kind === 'fetch' || effect.kind === 'import') open.push(effect)
          }
          expect(fetching.size).toBeLessThanOrEqual(MAX_PARALLEL)
          for (const peers of Map.groupBy(fetching.values(), peer => peer).values())
            expect(peers.length).toBeLessThanOrEqual(MAX_PARALLEL_PER_SOURCE)
        }
        for (const source of ['a', 'b', 'c', 'd']) take(world.schedule(chain(length), source))
        for (let steps = 0; world.downloads.size > 0; steps++) {
          expect(steps).toBeLessThan(10_000)
          const [effect] = open.splice(Math.floor(world.rng() * open.length), 1)
          if (effect === undefined) {
            take(world.after(1_000))
            continue
          }
          const outcome = plan[index++ % plan.length]!
          const { hash, from } = effect as { hash: string; from: string }
          // Requests to a disconnected peer have no answer.
          if (effect.kind === 'fetch' && fetching.get(hash) !== from) continue
          if (effect.kind === 'import') {
            const bad = outcome === 'later' || outcome === 'invalid' || outcome === 'wrong-body'
            const verdict = bad ? outcome : 'imported'
            take(world.feed({ kind: 'judged', hash, verdict }))
          } else {
            fetching.delete(hash)
            if (outcome === 'gone') {
              for (const [other, peer] of fetching) if (peer === from) fetching.delete(other)
              take(world.feed({ kind: 'gone', peer: from }))
            } else if (outcome === 'fails' || outcome === 'lies')
              take(world.feed({ kind: 'fetch-failed', hash, from, lies: outcome === 'lies' }))
            else take(world.feed({ kind: 'fetched', hash, from, bytes: 1 }))
          }
        }
      },
    ),
  )
})
