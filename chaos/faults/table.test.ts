import { expect, test } from 'vitest'
import { Chance } from '../../foundation/math/chance.ts'
import { parseRun } from '../../sdk/recorded-run.ts'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import { FaultChoices } from './choices.ts'
import { allVariants, typesIn } from './table.ts'

const storage = {
  repairs: ['*.log'],
  repairsTornLogs: true,
  recoversFromFailedWrites: false,
  signsSafelyAfterWipe: false,
}
const choose = new FaultChoices(new Chance('table'), { ...storage, testnet: healthyRun().testnet, timersMs: [] })
const drawn = allVariants.flatMap(({ draw, afterwards, meets = [] }) =>
  Array.from({ length: 20 }, () => draw(choose))
    .flatMap(first => [first, afterwards?.(choose, first), ...meets.map(other => other.draw(choose, first))])
    .flatMap(draft => draft?.action ?? []),
)

test('every fault that a search draws matches the schema of its module', () => {
  for (const action of drawn) {
    const errors = typesIn(action).map(({ kind, schema }) => schema.safeParse(Object(action)[kind]).error)
    expect(errors, JSON.stringify(action)).toEqual([undefined])
  }
})

test.each(['meteor', 'constructor'])('refuses a record with the unknown fault %s', kind => {
  const text = JSON.stringify(healthyRun()).replace('"kind":"partition"', `"kind":"${kind}"`)
  expect(() => parseRun([text], 'run.json')).toThrow(`run.json: the fault \`${kind}\` is unknown`)
})
