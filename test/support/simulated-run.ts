// Simulated runs for tests. The runs of a test file share one simulator, because a run in a new process costs three times as much.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { type Kind, parseDocuments } from '../../api/parsing/parse.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import { seedOf } from '../../api/testnet/testnet.ts'
import { experimentKind } from '../../chaos/experiment/document.ts'
import { JournalReader } from '../../chaos/journal/lines.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { Simulator } from '../../sdk/simulated/simulator.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'

export const simulatorBundle = join(import.meta.dirname, '../../dist/sim.js')
const simulator = new Simulator(simulatorBundle)
const { root, remove } = temporaryRoot()
afterAll(() => {
  simulator.stop()
  remove()
})

export interface JudgedSimulation {
  readonly record: RunRecord
  readonly verdict: Verdict
  /** The log lines of all nodes. */
  readonly log: string
}

const parseOne = <T>(document: string | object, kind: Kind<T>): T =>
  parseDocuments(typeof document === 'string' ? document : JSON.stringify(document), 'the test', [kind])[0]!.value

/** Simulates and judges a run. The documents are YAML or plain objects. The default seed is the testnet's own. */
export async function simulate(
  experiment: string | object,
  testnet: string | object,
  seed?: string,
  on = simulator,
): Promise<JudgedSimulation> {
  const documents = { testnet: parseOne(testnet, testnetKind), experiment: parseOne(experiment, experimentKind) }
  const logFile = join(root, 'nodes.log')
  const reader = new JournalReader()
  await on.run({ ...documents, seed: seed ?? seedOf(documents.testnet), logFile }, undefined, text => reader.feed(text))
  const record = reader.finish()
  return { record, verdict: judge(record), log: readFileSync(logFile, 'utf8') }
}

/** Simulates a run, and fails the test unless it passes. */
export async function passingRun(...run: Parameters<typeof simulate>): Promise<JudgedSimulation> {
  const judged = await simulate(...run)
  expect(judged.verdict.result, judged.verdict.reason).toBe('passed')
  return judged
}
