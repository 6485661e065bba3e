// Testnets in virtual time. Each run starts its testnet anew, so the same seed gives the same run.

import type { ParsedDocument } from '../../api/parse.ts'
import { protocolOf, seedOf, type Testnet } from '../../api/testnet.ts'
import { checkWithoutKernel } from '../../chaos/check.ts'
import { type ChaosExperiment, hasCommands } from '../../chaos/experiment/schema.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { assertNoNamespace, refuse } from '../documents.ts'
import type { RunDriver } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { planRuns } from '../experiment-plan.ts'
import { checkWithoutCluster } from '../local/run.ts'
import { withSimulator } from './with-simulator.ts'

/** `seed`: of all random choices; by default that of the testnet. */
export function simulatedDriver(seed?: string): RunDriver {
  const testnets = new Map<string, Testnet>()
  return {
    up: async ({ testnet }) => {
      assertSimulated(testnet)
      testnets.set(testnet.metadata.name, testnet)
    },
    run: async ({ testnet: name, experiment: { parsed }, file, onProgress }, _progress, signal) => {
      const testnet = testnets.get(name)!
      assertSimulatedFaults(parsed)
      assertNoNamespace(parsed.value, testnet)
      const { experiment } = planRuns(parsed, { testnet, file, isSimulated: true }, Date.now())[0]!
      const job = { testnet, experiment, seed: seed ?? seedOf(testnet) }
      const record = await withSimulator(simulator => simulator.run(job, signal, onProgress))
      return { record, verdict: judge(record) }
    },
    down: async ({ name = '' }) => {
      testnets.delete(name)
      return `${name} is down`
    },
    close: () => {},
  }
}

/** @throws InputError or UsageError for faults that need processes, a kernel or a cluster */
export function assertSimulatedFaults(document: ParsedDocument<ChaosExperiment>): void {
  const replaced = document.value.spec.faults.find(({ replace }) => replace)
  if (replaced)
    throw new UsageError(
      `fault ${replaced.name} runs another build of the nodes, which cannot be simulated`,
      'leave out --simulated',
    )
  if (hasCommands(document.value))
    throw new UsageError(
      `${document.value.metadata.name} runs your own commands, which cannot be simulated: they would neither follow virtual time nor reach the nodes`,
      'leave out --simulated',
    )
  checkWithoutCluster(document)
  refuse(document, checkWithoutKernel(document.value))
}

/** @throws UsageError for what only runs in processes */
export function assertSimulated({ metadata, spec }: Testnet): void {
  const fail = (what: string): never => {
    throw new UsageError(`${metadata.name} ${what}, which cannot be simulated`, 'leave out --simulated')
  }
  if (spec.chain.execution) fail(`runs ${spec.chain.execution}`)
  if (protocolOf(spec) !== 'trellis') fail(`runs clients of the protocol \`${protocolOf(spec)}\``)
}
