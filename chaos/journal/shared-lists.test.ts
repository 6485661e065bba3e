import { expect, test } from 'vitest'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import { runJson } from '../report/formats/json.ts'
import type { RunRecord } from './record.ts'
import { parseRunRecord } from './record-file.ts'

function largeRun(): RunRecord {
  const run = healthyRun()
  const nodes = Array.from({ length: 101 }, (_, at) => ({ ...run.testnet.nodes[0]!, name: `n${at}` }))
  const samples = run.samples.map(({ status, ...sample }, at) => ({
    ...sample,
    status: status && {
      ...status,
      validators: {
        fromHeight: at,
        members: nodes.map(({ name }) => ({ key: `key of ${name}`, weight: 1 + (at % 2) })),
      },
      consensus: { height: 1, round: at, ...(at % 3 > 0 && { missing: [`n${at % 3}`] }) },
    },
  }))
  return { ...run, testnet: { ...run.testnet, nodes }, samples }
}

test('writes each list of a large run once, and reads the same record', () => {
  const run = largeRun()
  const json = runJson(run)
  expect(json.split('key of n100"')).toHaveLength(3)
  expect(parseRunRecord(json)).toEqual(parseRunRecord(JSON.stringify(run)))
})

test('refuses a file whose sample names no list', () => {
  const file = JSON.parse(runJson(largeRun()))
  file.shared.members = []
  expect(() => parseRunRecord(JSON.stringify(file))).toThrow('shared.samples.0.lists.members: names no list')
})
