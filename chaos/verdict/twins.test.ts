// Changes the recorded run of the sound test chain beside a twin of miner-0, whose side alone made blocks.
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import type { NodeEvent } from '../../api/observation.ts'
import { parseRunRecord, type RunRecord } from '../record.ts'
import { judge } from './judge.ts'

const file = new URL('../../test/mutants/records/sound-turns.twins.json.gz', import.meta.url)
const sound = parseRunRecord(gunzipSync(readFileSync(file)).toString('utf8'))
const [twinned = '', honest = ''] = sound.testnet.nodes.map(({ validator }) => validator)
const { plannedStart } = sound.windows[0]!

const withEvents = (record: RunRecord, change: (event: NodeEvent) => NodeEvent[]): RunRecord => ({
  ...record,
  events: record.events.flatMap(({ node, event }) => change(event).map(changed => ({ node, event: changed }))),
})
const withProofs = (fields: object): RunRecord =>
  withEvents(sound, event => [event.kind === 'equivocation' ? { ...event, ...fields } : event])
const unnoticed = withEvents(sound, event => (event.kind === 'equivocation' ? [] : [event]))
const unsigned = withEvents(unnoticed, event => [
  event.kind === 'block' ? { ...event, producer: honest, unsigned: [twinned] } : event,
])
const without = (key: string): RunRecord => {
  const last = sound.samples.findLast(({ status }) => status)!
  const { members } = sound.samples.find(({ status }) => status?.validators)!.status!.validators!
  const validators = { fromHeight: last.status!.head.height, members: members.filter(each => each.key !== key) }
  const samples = sound.samples.map(sample =>
    sample.round === last.round && sample.status ? { ...sample, status: { ...sample.status, validators } } : sample,
  )
  return { ...unnoticed, samples }
}

test.each([
  ['a proof against the twinned validator', sound, 'twins', true, 'miner-0 signed twice'],
  ['the same', sound, 'signing', true, 'without a twin'],
  ['no proof', unnoticed, 'twins', null, 'no node reported a proof against miner-0'],
  ['no proof, but signatures', unnoticed, 'effect', true, 'twin-0 signed'],
  ['neither a proof nor a signature', unsigned, 'effect', null, 'nothing shows that both copies signed'],
  ['a proof against another validator', withProofs({ producer: honest }), 'signing', false, 'miner-1 signed twice'],
  ['a proof from before the twin', withProofs({ at: plannedStart - 1 }), 'signing', false, 'miner-0 signed twice'],
  ['the twinned validator leaves the set', without(twinned), 'twins', true, 'miner-0 left the validator set'],
  ['another validator leaves the set', without(honest), 'validators', false, 'miner-1 left the validator set'],
] as const)('%s', (_, record, id, passed, text) => {
  const found = judge(record).findings.find(finding => finding.id === id)
  expect(found).toMatchObject({ passed, value: expect.stringContaining(text) })
})

test.each([
  ['is not noticed', unnoticed],
  ['costs its validator the place in the set', without(twinned)],
])('no finding fails when a twin %s', (_, record) => {
  expect(judge(record).findings.filter(({ passed }) => passed === false)).toEqual([])
})
