// The verdict on faults that repeat, or whose event never came.
import { expect, test } from 'vitest'
import {
  action,
  all,
  counters,
  finding,
  judgeWith,
  type RecordChange,
  silent,
} from '../../test/fixtures/chaos/record-changes.ts'
import { times } from '../../test/fixtures/chaos/recorded-runs.ts'
import type { Trigger } from '../experiment/values.ts'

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
    run.windows = changes.map((change, index) => {
      const copy = structuredClone(run)
      change(copy)
      return { ...copy.windows[0]!, fault: faults[index]!.name }
    })
    run.experiment = { ...run.experiment, faults }
  }
const [good, quiet, leaky] = [counters({}), counters({ heldBytes: 0 }), counters({ leakedBytes: 1 })]
const uncounted: RecordChange = run => run.windows[0]!.counters.splice(0)

test.each<[boolean | null, string, RecordChange[]]>([
  [true, 'cut 2 of 3 times', [quiet, good, good]],
  [true, 'cut 2 of 3 times', [uncounted, good, good]],
  [false, 'cut-2 had no effect: it blocked no traffic', [good, quiet]],
  [null, 'cut-1: no node reported', [uncounted, uncounted, good]],
  [false, 'cut-3 had no effect: 4 bytes leaked', [good, good, leaky]],
])('the effect of repetitions is %s: %s', (passed, value, changes) =>
  expect(finding('effect', repeated(...changes))).toMatchObject({ passed, value: expect.stringContaining(value) }),
)

const waitedFor =
  (awaited: Partial<Trigger>): RecordChange =>
  run => {
    const late = { ...run.experiment.faults[0]!, name: 'late', when: { ...awaited, delayMs: 0 } }
    const next = { ...late, name: 'next', when: { after: { fault: 'late' }, delayMs: 0 } }
    run.experiment = { ...run.experiment, faults: [...run.experiment.faults, late, next] }
    run.starts = [{ fault: 'late', failure: 'it never came' }]
  }
const broken = silent(times.gone, Number.POSITIVE_INFINITY, ['d'])

test.each<[string, string, RecordChange]>([
  ['inconclusive', 'the network is healthy', waitedFor({ event: 'signed' })],
  ['failed', 'an earlier fault broke the network', all(waitedFor({ event: 'signed' }), broken)],
  ['inconclusive', 'the earlier fault had no effect', all(waitedFor({ event: 'signed' }), broken, quiet)],
  ['inconclusive', 'it was a height, at which an upgrade may have been due', all(waitedFor({ height: 9 }), broken)],
])('a run with a fault that waited in vain is %s when %s', (result, _, change) =>
  expect(judgeWith(change).result).toBe(result),
)

/** Kills `b` as the proposer of the block at that height. Each block announces the producer of its child, or else its own. */
const killedProposer =
  (height: number, isAnnouncedRight = true): RecordChange =>
  run => {
    action('kill', ['b'])(run)
    silent(times.injected, times.lifted, ['b'])(run)
    run.windows[0]!.hits = [{ node: 'b', at: times.injected, until: times.lifted }]
    run.starts = [{ fault: 'cut', picked: { nodes: ['b'], height } }]
    for (const { at, node, status } of run.samples)
      if (status && node === 'b' && at > times.lifted) Object.assign(status, { pid: 999, startedAt: times.lifted })
    for (const node of run.testnet.nodes) node.validator = node.name
    const blocks = run.events.flatMap(({ event }) => (event.kind === 'block' ? [event] : []))
    for (const block of blocks) {
      const next = isAnnouncedRight ? blocks.find(({ parent }) => parent === block.hash) : block
      if (next) Object.assign(block, { nextProposer: next.producer })
    }
  }

test.each<[boolean | null, RegExp, RecordChange]>([
  [true, /b was to propose block 29, and \w produced it/, killedProposer(29)],
  [null, /it came too late: b was to propose block 18/, killedProposer(18)],
  [null, /the clients name the wrong next proposer/, killedProposer(29, false)],
])('the effect of a kill of the next proposer is %s: %s', (passed, value, change) =>
  expect(finding('effect', change)).toMatchObject({ passed, value: expect.stringMatching(value) }),
)
