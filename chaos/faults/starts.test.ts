// Faults that repeat, pick their targets, or wait for something that never comes.

import {
  action,
  all,
  counters,
  lastWindow,
  type RecordChange,
  restarted,
  runWith,
  silent,
  withoutBlocksOf,
} from '../../test/fixtures/chaos/record-changes.ts'
import { times } from '../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding, testResult } from '../../test/fixtures/chaos/verdict-tables.ts'
import type { Trigger } from '../model/values.ts'

/** Makes repetitions of the cut, each with the counters that its change gives it. */
const repeated =
  (...changes: RecordChange[]): RecordChange =>
  run => {
    const repetition = { of: 'cut', times: changes.length, hasSameTargets: true }
    const faults = changes.map((_, index) => ({
      ...run.experiment.faults[0]!,
      name: `cut-${index + 1}`,
      repetition: { ...repetition, number: index + 1 },
    }))
    run.windows = changes.map((change, index) => ({ ...runWith(change).windows[0]!, fault: faults[index]!.name }))
    run.experiment = { ...run.experiment, faults }
  }
const good = counters({})
const quiet = counters({ heldBytes: 0 })
const leaky = counters({ leakedBytes: 1 })
const uncounted = lastWindow({ counters: [] })

/** Kills `b` as the proposer of the block at that height. Each block announces the producer of its child, or else its own. */
const killedProposer = (height: number, isAnnouncedRight = true) =>
  all(action('kill', ['b']), silent(times.injected, times.lifted, ['b']), restarted(['b'], times.lifted), run => {
    run.windows[0]!.hits = [{ node: 'b', at: times.injected, until: times.lifted }]
    withoutBlocksOf('b', times.injected, times.lifted)(run)
    run.starts = [{ fault: 'cut', picked: { nodes: ['b'], height } }]
    for (const node of run.testnet.nodes) node.validator = node.name
    const blocks = run.events.flatMap(({ event }) => (event.kind === 'block' ? [event] : []))
    for (const block of blocks) {
      const next = isAnnouncedRight ? blocks.find(({ parent }) => parent === block.hash) : block
      if (next) Object.assign(block, { nextProposer: next.producer })
    }
  })

/** The cut waits for a failpoint, which held `a` this long before it was injected. */
const heldFor =
  (ms: number): RecordChange =>
  run => {
    const when = { event: 'disk', call: 'sync', delayMs: 0 } as const
    run.experiment = { ...run.experiment, faults: [{ ...run.experiment.faults[0]!, when }] }
    run.starts = [{ fault: 'cut', cause: { at: times.injected - ms, node: 'a', height: 19, heldAt: 'before sync' } }]
  }

testFinding('effect', [
  ['a node is held until the cut', 'passed', 'after a was held before sync', heldFor(200)],
  ['it has gone on by then', 'no-effect', 'a is held at its failpoint only for 5.0 s', heldFor(6_000)],
  ['one of three repetitions is idle', 'passed', 'cut 2 of 3 times', repeated(quiet, good, good)],
  ['one has no counters', 'passed', 'cut 2 of 3 times', repeated(uncounted, good, good)],
  ['one of two is idle', 'no-effect', 'cut-2 had no effect: it blocked no traffic', repeated(good, quiet)],
  ['most have no counters', 'no-effect', 'cut-1 took effect: no node reported', repeated(uncounted, uncounted, good)],
  ['one leaked', 'no-effect', 'cut-3 had no effect: 4 bytes leaked', repeated(good, good, leaky)],
  ['a kill of the next proposer', 'passed', /b was to propose block 29, and \w produced it/, killedProposer(29)],
  ['one after its block', 'no-effect', 'it came too late: b was to propose block 18', killedProposer(18)],
  ['wrong announcements', 'no-effect', 'the clients name the wrong next proposer', killedProposer(29, false)],
])

const waitedFor =
  (awaited: Partial<Trigger>): RecordChange =>
  run => {
    const late = { ...run.experiment.faults[0]!, name: 'late', when: { ...awaited, delayMs: 0 } }
    const next = { ...late, name: 'next', when: { after: { fault: 'late' }, delayMs: 0 } }
    run.experiment = { ...run.experiment, faults: [...run.experiment.faults, late, next] }
    run.starts = [{ fault: 'late', failure: 'it never came' }]
  }
const inVain = waitedFor({ event: 'signed' })
const broken = silent(times.gone, Infinity, ['d'])

testResult([
  ['a fault waits in vain', 'inconclusive', 'not injected: late: it never came; nor next', inVain],
  ['an earlier fault broke the network', 'failed', 'd gave no answer', inVain, broken],
  ['the network broke although the earlier fault had no effect', 'failed', 'd gave no answer', inVain, broken, quiet],
  ['it broke before an awaited height', 'failed', 'd gave no answer', waitedFor({ height: 9 }), broken],
])
