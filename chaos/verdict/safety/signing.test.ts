import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { describe } from 'vitest'
import type { NodeEvent } from '../../../api/observing/observation.ts'
import { all, type RecordChange, testnet, withoutEvents } from '../../../test/fixtures/chaos/record-changes.ts'
import { testFinding, testResult } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { parseRunRecord } from '../../journal/record-file.ts'

const proof =
  (producer: string, at = 41_000): RecordChange =>
  run => {
    for (const node of run.testnet.nodes) node.validator = `key-${node.name}`
    run.events.push({ node: 'b', event: { at, kind: 'equivocation', producer, height: 24 } })
  }
const unpromised = testnet({ reportsDoubleSigning: false })
const several = all(proof('key-c', 45_150), ...[44_150, 42_150, 43_150].map(at => proof('key-a', at)))

testFinding('signing', [
  ['a proof', 'proof', 'a signed twice at height 24; b had the proof 850 ms after the last fault', proof('key-a')],
  ['on a chain without votes', 'proof', 'a signed twice', proof('key-a'), testnet({ finality: 'reported' })],
  ['none, from clients that may not report one', 'unmeasured', 'report no proofs', unpromised],
  ['one from them', 'proof', 'a signed twice', proof('key-a'), unpromised],
  [
    'against a beacon validator of no known node',
    'proof',
    'validator 7',
    proof('validator 7'),
    testnet({ blocks: 'duties' }),
  ],
  ['against an attacker', 'passed', 'no node', proof('key-attacker'), testnet({ attackers: ['x'] })],
  ['against a key that Trellis does not know', 'untested', 'a proof against own-key', proof('own-key')],
  ['from a mapping without proofs', 'untested', 'report `doubleSigners`', testnet({ unreported: ['doubleSigners'] })],
  ['from an earlier run, found again', 'passed', 'no node', proof('key-a', 500), proof('key-a')],
  [
    'the earliest proof against each validator',
    'proof',
    /^a signed .* 2.0 s after .*; c signed .*00:00:45.150 UTC/,
    several,
  ],
  ['a chain without votes or proofs', 'absent', '', unpromised, testnet({ finality: 'reported' })],
])

describe('the sound test chain beside a twin of miner-0, whose side alone made blocks', () => {
  const file = new URL('../../../test/mutants/records/sound-turns.twins.json.gz', import.meta.url)
  const sound = parseRunRecord(gunzipSync(readFileSync(file)).toString())
  const [twinned = '', honest = ''] = sound.testnet.nodes.map(({ validator }) => validator)
  const twins: RecordChange = run => void Object.assign(run, structuredClone(sound))
  const changing = (kind: NodeEvent['kind'], fields: object) =>
    all(twins, ({ events }) => {
      for (const { event } of events) if (event.kind === kind) Object.assign(event, fields)
    })
  const unnoticed = all(twins, withoutEvents('equivocation'))
  const unsigned = all(changing('block', { producer: honest, unsigned: [twinned] }), withoutEvents('equivocation'))
  const without = (key: string) =>
    all(unnoticed, ({ samples }) => {
      const last = samples.findLast(({ status }) => status)!
      const { members } = samples.find(({ status }) => status?.validators)!.status!.validators!
      const validators = { fromHeight: last.status!.head.height, members: members.filter(each => each.key !== key) }
      for (const { round, status } of samples) if (status && round === last.round) status.validators = validators
    })
  const tooEarly = changing('equivocation', { at: sound.windows[0]!.plannedStart - 1 })
  testFinding('signing', [
    ['a proof against the twinned validator', 'passed', /without a twin\nminer-0 signed twice/, twins],
    ['no proof', 'passed', 'no node reported a proof against miner-0', unnoticed],
    [
      'a proof against another validator',
      'proof',
      'miner-1 signed twice',
      changing('equivocation', { producer: honest }),
    ],
    ['a proof from before the twin', 'proof', 'miner-0 signed twice', tooEarly],
    ['the twinned validator leaves the set', 'passed', 'miner-0 left the validator set', without(twinned)],
  ])
  const bans = (name: string) =>
    all(twins, ({ events, testnet: { nodes }, windows: [window] }) => {
      const peer = nodes.find(node => node.name === name)?.peerId ?? ''
      const ban = { change: 'disconnected', direction: 'inbound', penalty: 'ban', reason: 'signed twice' } as const
      events.push({ node: 'miner-2', event: { kind: 'peer', at: window?.plannedEnd ?? 0, peer, name, ...ban } })
    })
  testFinding('healed', [
    ['a node may ban the twinned validator', 'passed', '', bans('miner-0')],
    ['it may ban no other one', 'proof', 'banned the honest peer miner-1', bans('miner-1')],
  ])
  testFinding('effect', [
    ['no proof, but signatures', 'passed', 'twin-0 signed', unnoticed],
    ['neither a proof nor a signature', 'no-effect', 'nothing shows that both copies signed', unsigned],
  ])
  testResult([
    ['a twin that is not noticed', 'passed', '', unnoticed],
    ['a twin that costs its validator the place in the set', 'passed', '', without(twinned)],
    ['another validator leaves the set', 'failed', 'miner-1 left the validator set', without(honest)],
  ])
})
