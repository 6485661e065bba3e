import { expect, test } from 'vitest'
import { validatorsFrom } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  counters,
  finalizedAt,
  finding,
  headAt,
  idleFault,
  lastWindow,
  type RecordChange,
  reporting,
  restarted,
  shownLate,
  stoppedBy,
  testnet,
  withEvent,
  withoutEvents,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'

const lower = (to: number) => finalizedAt(55_000, to, ['b'], 'm12', 12)
const finalizes = (node: string, at: number, hash: string, height: number) =>
  withEvent(node, { at, kind: 'finalized', hash, height })
const wipe = (at: number) => all(stoppedBy({ kind: 'kill', wipe: true }, ['b'], at - 200), restarted(['b'], at))
const oldBranch = reporting(55_000, 57_000, ['b'], { head: { hash: 'r25', height: 25 }, recent: ['r25', 'r24'] })
const unrecorded = all(headAt(54_500, 55_000, ['b'], 'unseen', 44), headAt(55_000, 57_000, ['b'], 'r25', 25))
const placeholder = all(headAt(0, 2_000, ['b'], 'placeholder', 0), finalizedAt(0, 5_000, ['b'], 'placeholder', 0))
const neverFinal = (nodes: string[]) => all(finalizedAt(0, Infinity, nodes, 'm0', 0), withoutEvents('finalized'))
/** Half of the weight finalizes a block that was made during the cut. */
const byHalf = finalizedAt(38_000, 50_000, ['a', 'c'], 'l24', 24)
const reported = (finalityDistance?: number) => testnet({ finality: 'reported', finalityDistance })
const instant = testnet({ finality: 'instant' })
const heavierFrom = (height: number) => all(validatorsFrom(0, [1, 1, 1, 1]), validatorsFrom(height, [3, 1, 3, 1]))
const withStranger = validatorsFrom(0, [1, 1, 1, 1, 4])
const unsignedByStranger: RecordChange = ({ events }) => {
  for (const { event } of events)
    if (event.kind === 'block' && event.hash === 'l24') Object.assign(event, { unsigned: ['key-x4'] })
}

testFinding('fork', [
  [
    'two final blocks of one height',
    'proof',
    /forked .*: a finalized m12 .* b finalized other/,
    finalizes('b', 50_000, 'other', 12),
  ],
  [
    'the same on one node',
    'proof',
    /a finalized m12 at height 12, and also other/,
    finalizes('a', 50_000, 'other', 12),
  ],
  ['final blocks of two branches', 'proof', 'on another branch', finalizes('b', 50_000, 'r25', 25)],
  ['a lower final block', 'proof', 'b went back to the final height 12 instead of 36, 14.8 s after', lower(56_000)],
  ['in one sample only', 'missing-data', 'in one sample', lower(55_500)],
  ['after an earlier wipe', 'proof', 'b went back', lower(57_000), wipe(45_000)],
  ['where nothing survives a crash', 'proof', 'b went back', lower(57_000), testnet({ survivesCrash: 'nothing' })],
  ['while another node never finalizes', 'proof', 'b went back', lower(56_000), neverFinal(['a'])],
  ['a head below the final block', 'proof', 'b reverted its final block m36 at height 36', oldBranch],
  ['the same after an unrecorded chain', 'proof', 'b reverted', unrecorded],
  ['a final block that a node knows before it has it', 'passed', '', finalizedAt(40_500, 50_000, ['b'], 'l24', 24)],
  ['a placeholder for the genesis', 'passed', '0 conflicts', placeholder],
  ['a chain without finality', 'absent', '', lower(56_000), testnet({ finality: 'none' })],
  ['no final block', 'untested', 'no block became final', neverFinal(names)],
  ['the same where the file names no finality', 'untested', 'finality: instant', neverFinal(names), reported()],
  ['the same where it names a distance', 'untested', 'raise `chain.promises.finalityD', neverFinal(names), reported(9)],
  ['finality without the quorum', 'proof', 'a finalized height 24 although only 2 of 4 of the weight', byHalf],
  ['the same with blocks that are shown late', 'passed', '', byHalf, shownLate],
  ['the same with instant finality', 'proof', 'only 2 of 4', byHalf, instant],
  ['the same with both', 'passed', '', byHalf, instant, shownLate],
  ['the same behind a cut that leaked', 'passed', '', byHalf, counters({ leakedBytes: 1 })],
  ['the same behind a cut without counters', 'passed', '', byHalf, lastWindow({ counters: [] })],
  ['the same beside an idle fault', 'proof', 'only 2 of 4', byHalf, idleFault],
  ['the same where only the clients know the rules', 'passed', '', byHalf, reported()],
  ['the same where the chain gives them more weight', 'passed', '', byHalf, instant, validatorsFrom(0, [3, 1, 3, 1])],
  ['the same where it does so only later', 'proof', 'only 2 of 4', byHalf, instant, heavierFrom(30)],
  ['the same where later votes for a checkpoint have that weight', 'passed', '', byHalf, heavierFrom(25)],
  ['the same where a validator without a node may have voted', 'passed', '', byHalf, instant, withStranger],
  ['the same without its signature', 'proof', 'only 2 of 8', byHalf, instant, withStranger, unsignedByStranger],
])

test('a certain setback is named, and a single sample is only evidence', () => {
  expect(finding('fork', finalizedAt(52_000, 52_500, ['a', 'b'], 'm12', 12), lower(56_000))).toMatchObject({
    value: expect.stringMatching(/^b went back[^;]*after the last fault$/),
    evidence: expect.arrayContaining([expect.stringMatching(/^not certain: a went back.*in one sample/)]),
  })
})
