// What the checks of the workload find, and what they cost. `--only` selects among the parts below. The live runs of
// sound clients are in `verdicts --only quiet`.
import { inParts } from '../row.ts'
import { lostIndex, rareBugBench, serializableReads } from './bugs.ts'
import { cpuOfTransaction } from './cpu.ts'
import { millionOperations } from './million.ts'

export const workloadBench = inParts({
  'planted-loss': rareBugBench('loses-one'),
  'planted-double': rareBugBench('executes-one-twice'),
  'planted-read': rareBugBench('one-wrong-read'),
  cometbft: lostIndex,
  etcd: serializableReads,
  cpu: cpuOfTransaction,
  million: millionOperations,
})
