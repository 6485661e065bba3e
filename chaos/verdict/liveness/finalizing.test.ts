import { expect, test } from 'vitest'
import { grows, lateBy, staysOpen } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  endsAt,
  killedForGood,
  limited,
  type RecordChange,
  samplesOf,
  testnet,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding } from '../../../test/fixtures/chaos/verdict-tables.ts'

// The healthy run heals at height 30, has block 36 as its last final one from 50 s on, and ends at height 49.
const final = (hash: string, nodes = names, from = 50_000): RecordChange =>
  samplesOf(from, Infinity, nodes, status => {
    status.finalized = { hash, height: Number(hash.slice(1)) }
  })
/** The chain grows for so many seconds after the faults, and the nodes finalize nothing above a height. */
const stallsAt = (height: number, seconds: number, nodes = names) =>
  all(grows({ end: 41_000 + seconds * 1_000 }), final(`m${height}`, nodes, height * 1_000 + 500))
const everyBlock = testnet({ checkpointInterval: 1 })
const neverOnD = all(grows(), final('m0', ['d'], 0))
const reported = (finalityDistance?: number) => testnet({ finality: 'reported', finalityDistance })
const notAwaited: RecordChange = run => {
  run.experiment = { ...run.experiment, steadyState: { ...run.experiment.steadyState, finalizing: false } }
}

testFinding('finalizing', [
  ['all finalize new blocks', 'passed', 'up to height 36'],
  ['one node is further behind than usual', 'too-short', '15 blocks below the head, on d', final('m34', ['d'])],
  ['finality has not come back yet', 'too-short', 'stalled at height 20', stallsAt(20, 24)],
  ['it does not come back', 'promise', 'stalled at height 20', stallsAt(20, 25)],
  ['it does not on a machine that lost enough time', 'late-machine', '', stallsAt(20, 30), lateBy(0.3)],
  ['it does not on one that lost too little', 'promise', '', stallsAt(20, 60), lateBy(0.3)],
  ['it does not on one node', 'promise', 'on d', stallsAt(20, 25, ['d'])],
  ['it comes back and stalls again', 'promise', 'stalled at height 45', stallsAt(45, 30)],
  ['forks may explain twelve blocks where each is a checkpoint', 'too-short', '12 blocks', everyBlock, final('m37')],
  ['they do not explain thirteen', 'promise', '13 blocks', everyBlock, final('m36')],
  ['a block made just after the heal is new', 'passed', '', final('m31'), endsAt(52_000)],
  ['one from the moment of the heal is not', 'too-short', '', final('l30'), endsAt(52_000)],
  ['a final block is beside the chain', 'too-short', 'block 40 is not on the chain', final('x40', ['d'])],
  ['one is above the chain', 'too-short', 'block 80 is not on the chain', final('x80', ['d'])],
  [
    'one is older than the blocks that a node lists',
    'passed',
    '',
    samplesOf(50_000, Infinity, names, status => status.recent!.splice(4)),
  ],
  ['every node must finalize where votes do', 'promise', 'on d', neverOnD],
  ['some kinds of clients never report a final block', 'passed', '', neverOnD, reported(8)],
  ['a client that has reported one must go on', 'promise', 'on d', stallsAt(20, 25, ['d']), reported(8)],
  ['whatever the steady state waited for', 'promise', '', stallsAt(20, 25), reported(4), notAwaited],
  ['within the distance that it promises', 'too-short', '', stallsAt(20, 25), reported(64), notAwaited],
  ['a slow wait names the field', 'too-short', 'raise `chain.promises.finalityD', stallsAt(20, 25), reported(64)],
  ['without a promise, the usual distance is the largest before the faults', 'passed', '', reported(), final('m31')],
  ['new blocks are due after a multiple of that', 'promise', '', stallsAt(20, 25), reported()],
  [
    'unless no step was seen before the faults',
    'too-short',
    'finalityDistance',
    stallsAt(20, 90),
    final('m1', names, 0),
    reported(),
  ],
  [
    'the first step counts from the genesis',
    'too-short',
    '',
    grows({ end: 66_000 }),
    final('m0', names, 0),
    final('m18', names, 18_500),
    reported(),
  ],
  ['the experiment does not need finality', 'absent', '', stallsAt(20, 25), notAwaited],
  [
    'it expects a stall',
    'absent',
    '',
    stallsAt(20, 25),
    limited({ figure: 'finality', during: 'recovery', is: 'stalls' }),
  ],
  [
    'it cannot resume without half of the weight',
    'promise',
    'lack the quorum',
    killedForGood(['b', 'd']),
    endsAt(49_000),
  ],
  ['it may resume without a quarter', 'too-short', '', killedForGood(['d']), endsAt(49_000)],
])

test('the runner waits for a new final block', () =>
  expect([final('m12'), all()].map(change => staysOpen('finalizing', change))).toEqual([true, false]))
