// The *witness* reads the chain of a simulated node directly, without the runner and the network, and writes it to the
// log. Tests check the runner's verdicts against these lines.
import type { NodeStatus } from '../api/observing/observation.ts'
import { WITNESSED } from '../chaos/runner/simulation-job.ts'
import type { Log } from '../runtime/observe/log.ts'
import { currentProcess } from './clock.ts'
import { runMap } from './run-map.ts'

/** Heads further apart than this many blocks are no ordinary fork. */
const TIP_BLOCKS = 8

/** The fields of such a line. */
export interface WitnessedChain {
  readonly node: string
  /** `wiped` has no other fields, because the node may be down. */
  readonly moment: 'started' | 'ended' | 'wiped' | 'last'
  /** The work of the head, as a decimal number. */
  readonly work: string
  readonly justified: number
  readonly finalized: number
  /** The beginnings of the hashes of the head and its nearest ancestors. */
  readonly tip: readonly string[]
}

const statusOfProcess = runMap<number, () => NodeStatus>()

/** Lets the witness read a node's status. Call it in the node's process. */
export const showToWitness = (status: () => NodeStatus): void => void statusOfProcess.set(currentProcess().id, status)

/** Writes the node's chain to the log. It logs nothing for a node that has not loaded its chain yet. */
export function witness(log: Log, processId: number, moment: Exclude<WitnessedChain['moment'], 'wiped'>): void {
  const status = statusOfProcess.get(processId)?.()
  if (moment === 'ended') statusOfProcess.delete(processId)
  if (!status) return
  const { head, justified, finalized, recent } = status
  const tip = recent.filter(({ height }) => height > head.height - TIP_BLOCKS).map(({ hash }) => hash.slice(0, 10))
  log.info(WITNESSED, { moment, work: head.work, justified: justified.height, finalized: finalized.height, tip })
}
