// Simulates an experiment that a test expects to pass.
import { expect } from 'vitest'
import { type Kind, parseDocuments } from '../../api/parse.ts'
import type { Verdict } from '../../api/verdict.ts'
import { parseRunRecord, type RunRecord } from '../../chaos/record.ts'
import type { CommandLine } from '../local/command-line.ts'

/** `experiment` and `testnet` are YAML. Fails the test unless the run passes. The record stays in run.json. */
export async function passingRun(
  cli: CommandLine,
  experiment: string,
  testnet: string,
  ...options: string[]
): Promise<{ verdict: Verdict; record: RunRecord }> {
  const files = [cli.file('experiment.yaml', experiment), '--on', cli.file('testnet.yaml', testnet)]
  const reports = ['--record', 'run.json', '-o', 'json']
  const { stdout, stderr } = await cli.run('chaos', 'run', ...files, '--simulated', ...reports, ...options)
  const verdict = JSON.parse(stdout || '{}') as Verdict
  expect(verdict.result, verdict.reason ?? stderr).toBe('passed')
  return { verdict, record: parseRunRecord(cli.read('run.json')) }
}

/** Parses a document as the command would read it from a file. @throws InputError */
export const parseDraft = <T>(draft: object, kind: Kind<T>): T =>
  parseDocuments(JSON.stringify(draft), 'the draft', [kind])[0]!.value
