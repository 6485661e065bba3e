// Runs experiments on a testnet that a test has started.
import { API_VERSION } from '../../api/parsing/metadata.ts'
import type { FindingId, Verdict } from '../../api/results/verdict.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import type { CommandLine } from '../local/command-line.ts'
import { findingIn, passedById } from '../support/findings.ts'
import { expectResult } from '../support/overload.ts'

/** Writes an experiment on the testnet `net`, unless the spec names another, and returns the name of the file. */
export const experimentFile = (cli: CommandLine, spec: object): string =>
  cli.file(
    'experiment.yaml',
    JSON.stringify({
      apiVersion: API_VERSION,
      kind: 'ChaosExperiment',
      metadata: { name: 'run' },
      spec: { testnet: 'net', ...spec },
    }),
  )

/** Runs the experiment of a spec or a file. Returns its verdict with its record. */
export async function runExperiment(cli: CommandLine, experiment: object | string, options: readonly string[] = []) {
  const file = typeof experiment === 'string' ? experiment : experimentFile(cli, experiment)
  const { stdout, stderr } = await cli.start(['chaos', 'run', file, ...options, '--record', 'run.json', '-o', 'json'])
    .ended
  if (stdout === '') throw new Error(`trellis chaos run printed no verdict:\n${stderr}`)
  const verdict = JSON.parse(stdout) as Verdict
  const finding = (id: FindingId) => findingIn(verdict, id)
  return { ...verdict, finding, passed: passedById(verdict), record: parseRunRecord(cli.read('run.json')) }
}

/** Runs the experiment of a spec or a file to its verdict, which must be the expected one. Returns it with its record. */
export async function expectVerdict(
  cli: CommandLine,
  expected: 'passed' | 'failed',
  experiment: object | string,
  ...options: string[]
) {
  const run = await runExperiment(cli, experiment, options)
  expectResult(run, expected)
  return run
}

/** The fields of an experiment that wait as little as possible before and after its faults. Its result then means nothing. */
export const withoutWaiting = {
  steadyState: { within: '2m', samples: 2, finalizing: false },
  heal: { within: '2s', observe: '1s' },
}

/** Injects the faults without waiting for a heal, and returns the record and what the judge says of their effect. */
export async function injectFaults(cli: CommandLine, ...faults: object[]) {
  const { record, finding, reason } = await runExperiment(cli, { ...withoutWaiting, faults })
  if (record.windows.length < faults.length) throw new Error(`not all faults were injected: ${reason}`)
  return { record, effect: finding('effect') }
}

/** Returns a fault of four seconds on one node. */
export const faultOn = (node: string, name: string, fields: object) => ({
  name,
  duration: '4s',
  select: { names: [node] },
  ...fields,
})
