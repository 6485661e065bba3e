// Drawn experiments on all stacks. The simulator's own view of the chains must agree with each verdict.
// @module-tag full
// @module-tag untimed

import { afterAll, describe, expect, test } from 'vitest'
import { readJsonLogLine } from '../../api/observing/json-log.ts'
import { stacks } from '../../api/testnet/stacks.ts'
import { historyOf } from '../../chaos/faults/history-of.ts'
import { Simulator } from '../../sdk/simulated/simulator.ts'
import { miners, searchOf } from '../fixtures/search.ts'
import { experimentYaml } from '../local/command-line.ts'
import { simulate, simulatorBundle } from '../support/simulated-run.ts'
import { chainLostIn, observationCutShort, splitAtEndOf, violationIn } from '../support/witness.ts'

// Under faults of disks a node rightly logs errors and loses blocks.
const faults = ['partition', 'kill', 'wipe', 'restart', 'pause', 'clock', 'latency', 'loss', 'bandwidth'] as const
const spec = { ...miners(4), chain: { blockInterval: '500ms', finality: { checkpointInterval: 4 } } }

function draw(stack: string, number: number) {
  const { plan } = searchOf(spec, { simulated: true, faults, seed: stack, variations: { 'network.stack': [stack] } })
  const { testnet, experiment } = plan.draw(number)!.candidate
  return [experiment, testnet, `${testnet.spec.seed}`] as const
}

test.each(stacks)('on %s', async stack => {
  const { record, verdict, log: text } = await simulate(...draw(stack, 0))
  const log = text.split('\n').flatMap(line => readJsonLogLine(line) ?? [])
  const history = historyOf(record)
  expect(verdict.result, verdict.reason).not.toBe('failed')
  expect(violationIn(log) ?? chainLostIn(log)).toBeUndefined()
  if (verdict.result === 'passed')
    expect(splitAtEndOf(log, history.stopped) ?? observationCutShort(history)).toBeUndefined()
})

describe('the same seed gives the same run, whatever its process has run before', () => {
  const other = new Simulator(simulatorBundle)
  afterAll(() => other.stop())

  test.each(stacks)('on %s', async stack => {
    const faults = `{ name: cut, duration: 3s, partition: { shape: halves } }
    - { name: down, at: 1s, duration: 2s, select: { names: [miner-1] }, kill: { wipe: true } }`
    const run = [experimentYaml('small', faults), draw(stack, 0)[1], 'same'] as const
    const first = await simulate(...run)
    const second = await simulate(...run, other)
    expect(second.log).toBe(first.log)
    expect(second.verdict).toEqual(first.verdict)
  })
})
