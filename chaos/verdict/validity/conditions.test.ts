import {
  aborted,
  action,
  all,
  lastWindow,
  lateTimers,
  type RecordChange,
  silent,
  unsampled,
  withoutBlocks,
  withoutBlocksOf,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { testFinding, testResult } from '../../../test/fixtures/chaos/verdict-tables.ts'
import { changeAt } from '../../history/nodes/interruptions.ts'

const unreported =
  (from: number, to = Infinity): RecordChange =>
  run => {
    run.events = run.events.filter(({ node, event }) => node !== 'd' || event.at < from || event.at >= to)
  }
const unobserved: RecordChange = run => {
  run.phases = run.phases.filter(({ phase }) => phase !== 'observe')
}
const unsteady: RecordChange = run => void Object.assign(run, { steady: false, windows: [], notes: ['2 head groups'] })
const joined: RecordChange = run => {
  run.interruptions = ['miner-6', 'miner-7'].map(node => changeAt(30_000, node, 'joined'))
}

testFinding('conditions', [
  ['late timers alone', 'passed', 'the machine was late by', lateTimers(0, Infinity)],
  ['an abort', 'aborted', 'aborted: interrupted', aborted],
  ['no steady state', 'no-steady-state', 'no steady state to start from: 2 head groups', unsteady],
  ['a changed testnet', 'changed-testnet', 'testnet changed: miner-6, miner-7 joined', joined],
  ['a skipped observation', 'too-short', 'did not observe', unobserved],
  ['no samples at the end', 'missing-data', 'the last samples are from 15.5 s before', unsampled(45_000, Infinity)],
  ['a node without block events', 'missing-data', 'd stopped reporting blocks', withoutBlocks('d')],
  ['events that stop', 'missing-data', 'd stopped reporting', unreported(45_000)],
  ['the same after a restart', 'missing-data', 'd stopped reporting', action('restart', ['d']), unreported(30_000)],
  ['events that pause', 'passed', '', unreported(42_000, 55_000)],
  ['last events that are late', 'passed', '', unreported(56_000)],
])

const neverBack = all(
  action('kill', ['a']),
  withoutBlocksOf('a', times.inject, times.gone),
  lastWindow({ hits: [{ node: 'a', at: times.inject, until: times.gone, pid: 100 }] }),
  silent(times.inject, Infinity, ['a']),
)

testResult([
  ['a run whose observation was skipped', 'inconclusive', 'did not observe', unobserved],
  ['a run without a steady state', 'inconclusive', /^no steady state to start from: 2 head groups$/, unsteady],
  ['a killed node is not back', 'failed', 'a gave no answer', neverBack],
])
