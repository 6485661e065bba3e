// What the checks of the workload find, and what they cost. `--only` selects among the parts below. The live runs of
// sound clients are in `verdicts --only quiet`.
import { gethCoverageRows } from '../geth-coverage.ts'
import { messageTypeRows } from '../message-types.ts'
import { type Bench, inParts } from '../row.ts'
import { lostIndex, rareBugBench, serializableReads } from './bugs.ts'
import { cpuOfTransaction } from './cpu.ts'
import { millionOperations } from './million.ts'
import { marketRows, soundRows } from './searches.ts'

/**
 * These parts measure no speed, so they run side by side. The run that loses a transaction takes longest, because it
 * waits for that transaction.
 */
const bugParts = [
  inParts({ 'planted-loss': rareBugBench('loses-one') }),
  inParts({
    etcd: serializableReads,
    'planted-double': rareBugBench('executes-one-twice'),
    'planted-read': rareBugBench('one-wrong-read'),
  }),
  inParts({ cometbft: lostIndex }),
]
const speedParts = inParts({ cpu: cpuOfTransaction, million: millionOperations })
const coverageParts = inParts({ 'message-types': messageTypeRows, coverage: gethCoverageRows })

export const workloadBench: Bench = async options => {
  const running = bugParts.map(part => part(options))
  // An error must not end the process before the other parts have taken their testnets down.
  await Promise.allSettled(running)
  const rows = (await Promise.all(running)).flat()
  for (const part of [speedParts, coverageParts, marketRows, soundRows]) rows.push(...(await part(options)))
  return rows
}
