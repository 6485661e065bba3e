// How many of the example chain's types of messages succeed at least once while the fault `transactions` generates.
// WORKLOAD_FOR sets another duration than five minutes, such as `1m`.
import { resolve } from 'node:path'
import { stringify } from 'yaml'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import type { BenchOptions, Row } from './row.ts'

const TESTNET = resolve(import.meta.dirname, '../../examples/clients/cosmos.yaml')

async function generateFor(duration: string): Promise<Verdict> {
  const cli = commandLine(realNodes)
  const experiment = stringify({
    apiVersion: API_VERSION,
    kind: 'ChaosExperiment',
    metadata: { name: 'message-types' },
    spec: { testnet: 'cosmos', faults: [{ name: 'generate', duration, transactions: {} }] },
  })
  try {
    const file = cli.file('message-types.yaml', experiment)
    const { stdout, stderr } = await cli.start(['chaos', 'run', file, '--on', TESTNET, '-o', 'json']).ended
    if (stdout === '') throw new Error(`the run gave no verdict:\n${stderr}`)
    return JSON.parse(stdout) as Verdict
  } finally {
    await cli.remove()
  }
}

export async function messageTypeRows({ say }: BenchOptions): Promise<Row[]> {
  const duration = process.env.WORKLOAD_FOR ?? '5m'
  const { result, reason, exercised = [] } = await generateFor(duration)
  const wanted = exercised.filter(({ whyLeftOut }) => whyLeftOut === undefined)
  if (wanted.length === 0) throw new Error(`the run generated nothing: ${reason}`)
  const missed = wanted.filter(({ succeeded }) => succeeded === 0)
  for (const { name, usualError = 'it was never sent' } of missed) say(`${name} did not succeed: ${usualError}`)
  const reached = wanted.length - missed.length
  const leftOut = exercised.length - wanted.length
  return [
    {
      name: `message types of the example chain that succeed at least once in ${duration}`,
      value: (100 * reached) / wanted.length,
      unit: '%',
      aim: '>= 80 %',
      note: `${reached} of ${wanted.length}, and ${leftOut} more were left out; the verdict was "${result}"`,
    },
  ]
}
