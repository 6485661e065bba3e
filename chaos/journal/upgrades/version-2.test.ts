import { expect, test } from 'vitest'
import { healthyRun } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { parseJournal } from '../lines.ts'
import { parseRunRecord } from '../record-file.ts'

const { lacks: _lacks, ...testnet } = healthyRun().testnet
const old = { ...healthyRun(), version: 1, testnet }
const journalOf = (...entries: object[]) =>
  entries.map((entry, index) => `${JSON.stringify({ line: index + 1, ...entry })}\n`).join('')

const byUrl = testnet.nodes.map(node => ({ ...node, commands: [] }))
const attached = ['testnetPackets', 'supervisor', 'starts', 'members']

test.each([
  ['nodes that Trellis started', {}, ['testnetPackets']],
  ['a Compose project', { isListed: true }, ['members']],
  ['attached containers', { isAttached: true }, attached],
  ['nodes by their URLs', { isAttached: true, nodes: byUrl }, [...attached, 'exits', 'linkRules', 'deletePod']],
])('a record and a journal of %s say what Trellis could not do there', (_, marks, lacked) => {
  const facts = { testnet: { ...testnet, ...marks } }
  const record = parseRunRecord(JSON.stringify({ ...old, others: [{ ...old, ...facts }], ...facts }))
  const folded = parseJournal(
    journalOf(
      { kind: 'run', record: old },
      { kind: 'other', testnet: 'hub', entry: { kind: 'run', record: { ...old, ...facts } } },
      { kind: 'facts', facts },
    ),
  )
  for (const chain of [record, folded].flatMap(each => [each, ...each.others!]))
    expect(Object.keys(chain.testnet.lacks).sort()).toEqual(lacked.toSorted())
})

test("a shutdown in a time lapse takes its time on the chain's clock", () => {
  const exit = { node: 'a', at: 5_000, code: 0, reason: 'it was stopped', tookMs: 100 }
  const record = { ...old, timeLapse: 4 }
  const folded = parseJournal(journalOf({ kind: 'run', record }, { kind: 'exit', exit }))
  for (const { exits } of [folded, parseRunRecord(JSON.stringify({ ...record, exits: [exit] }))])
    expect(exits).toMatchObject([{ tookMs: 400 }])
})
