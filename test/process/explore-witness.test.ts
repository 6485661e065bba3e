// Drawn experiments on all stacks. The simulator's own view of the chains must agree with each verdict.
// @module-tag full
// @module-tag untimed
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { readLogLine } from '../../api/log-line.ts'
import { stacks } from '../../api/stacks.ts'
import { experimentKind } from '../../chaos/experiment/document.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { observe } from '../../chaos/verdict/observations.ts'
import { Simulator } from '../../sdk/simulated/simulator.ts'
import { miners, searchOf } from '../fixtures/search.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { parseDraft } from '../support/simulated-run.ts'
import { chainLostIn, failureBehind, observationCutShort, splitAtEndOf, violationIn } from '../support/witness.ts'

const script = join(import.meta.dirname, '../../dist/sim.js')
const simulator = new Simulator(script)
const { root, remove } = temporaryRoot()
afterAll(() => {
  simulator.stop()
  remove()
})

// Under faults of disks a node rightly logs errors and loses blocks.
const faults = ['partition', 'kill', 'wipe', 'restart', 'pause', 'clock', 'latency', 'loss', 'bandwidth'] as const
const spec = { ...miners(4), chain: { blockInterval: '500ms', finality: { checkpointInterval: 4 } } }
const logFile = join(root, 'nodes.log')

function jobOf(stack: string, number: number) {
  const { plan } = searchOf(spec, { simulated: true, faults, seed: stack, vary: { 'network.stack': [stack] } })
  const { testnet, experiment } = plan.draw(number)!.candidate
  const documents = { testnet: parseDraft(testnet, testnetKind), experiment: parseDraft(experiment, experimentKind) }
  return { ...documents, seed: `${testnet.spec.seed}`, logFile }
}

test.each(stacks.flatMap(stack => [0, 1, 2].map(number => [stack, number] as const)))(
  '%s, experiment %i',
  async (stack, number) => {
    const record = await simulator.run(jobOf(stack, number))
    const log = readFileSync(logFile, 'utf8')
      .split('\n')
      .flatMap(line => readLogLine(line) ?? [])
    const [verdict, observations] = [judge(record), observe(record)]
    expect(verdict.result, verdict.reason).not.toBe('failed')
    expect(violationIn(log) ?? chainLostIn(log) ?? failureBehind(verdict)).toBeUndefined()
    if (verdict.result === 'passed')
      expect(splitAtEndOf(log, observations.stopped) ?? observationCutShort(observations)).toBeUndefined()
  },
)

test('a run does not depend on those before it in its process', async () => {
  const fresh = new Simulator(script)
  await simulator.run(jobOf('gossipsub', 4))
  const cold = await fresh.run(jobOf('gossipsub', 3)).finally(() => fresh.stop())
  expect((await simulator.run(jobOf('gossipsub', 3))).simulation).toEqual(cold.simulation)
})
