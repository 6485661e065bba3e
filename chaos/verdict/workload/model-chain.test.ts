// @module-tag gate
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Operation } from '../../../api/workload/operations.ts'
import { modelChainRun } from '../../../test/fixtures/chaos/model-chain.ts'
import { historyOf } from '../../faults/history-of.ts'
import type { RunRecord } from '../../journal/record.ts'
import { checkLookups } from './lookups.ts'
import { checkReads } from './reads.ts'
import { checkResults } from './results.ts'

function checked(run: RunRecord) {
  const history = historyOf(run)
  const results = [checkReads, checkLookups, checkResults].map(check => check(history))
  return { results, failures: results.flatMap(({ answers }) => answers.filter(({ holds }) => !holds)) }
}

const seed = fc.noShrink(fc.noBias(fc.nat()))

test('a sound chain with reorgs, restarts and blocks that nobody saw never fails', { timeout: 60_000 }, async () => {
  const chains = fc.record({ seed, isPolled: fc.boolean(), isRough: fc.boolean(), skipsHeights: fc.boolean() })
  await fc.assert(
    fc.property(chains, chain => {
      const { results, failures } = checked(modelChainRun({ ...chain, operations: 2_000 }))
      expect(failures.map(({ text }) => text)).toEqual([])
      for (const { checked } of results) expect(checked!.count).toBeGreaterThan(30)
    }),
    { numRuns: 20 },
  )
})

/** Each returns a wrong form of the answer, if it is of its kind. The first 12 heights are long settled at 30 s. */
const mistakes: Record<string, (right: Operation) => Operation | false> = {
  'a balance that is off by one': it =>
    it.kind === 'read' && it.key.startsWith('account') && { ...it, value: `${BigInt(it.value!) + 1n}` },
  'a value that was never written': it => it.kind === 'read' && it.key.startsWith('slot') && { ...it, value: 'x' },
  'a key that is gone': it => it.kind === 'read' && it.height === undefined && { ...it, value: null },
  'a transaction that is not found': it => it.kind === 'lookup' && it.height! < 12 && { ...it, found: 'nowhere' },
  'a transaction at another height': it => it.kind === 'lookup' && it.height! < 12 && { ...it, height: it.height! + 9 },
  'the opposite result': it => it.kind === 'lookup' && it.block !== undefined && { ...it, succeeded: !it.succeeded },
  'an event that comes twice': it =>
    it.kind === 'events' && it.events!.length > 0 && { ...it, events: [it.events![0]!, ...it.events!] },
}

test('one wrong answer among 10,000 operations is caught and shown', { timeout: 60_000 }, async () => {
  await fc.assert(
    fc.property(seed, fc.integer({ min: 30_000, max: 48_000 }), (seed, from) => {
      const run = modelChainRun({ seed, operations: 10_000 })
      for (const [name, mistake] of Object.entries(mistakes)) {
        const place = run.operations!.findIndex(it => it.start > from && mistake(it))
        const wrong = mistake(run.operations![place]!) as Operation
        const { failures } = checked({ ...run, operations: run.operations!.with(place, wrong) })
        const shown = expect.objectContaining({ kind: wrong.kind, start: wrong.start })
        expect(failures, name).toMatchObject([
          { holds: false, nodes: [wrong.node], operations: expect.arrayContaining([shown]) },
        ])
      }
    }),
    { numRuns: 3 },
  )
})

test.each([10n ** 19n, -(10n ** 19n)])(
  'a balance that is off by %i fails although blocks may have gone unseen',
  off => {
    const run = modelChainRun({ seed: 1, operations: 2_000, isPolled: true })
    const isHit = (it: Operation) =>
      it.start > 45_000 && it.start < 46_000 && it.kind === 'read' && it.height === undefined
    const operations = run.operations!.map(it =>
      isHit(it) && it.kind === 'read' && it.key.startsWith('account')
        ? { ...it, value: `${BigInt(it.value!) + off}` }
        : it,
    )
    const { results } = checked({ ...run, operations })
    const changed = operations.filter((it, index) => it !== run.operations![index]).length
    expect(changed).toBeGreaterThan(0)
    expect(results[0]!.figures).toMatchObject({ wrong: changed })
  },
)
