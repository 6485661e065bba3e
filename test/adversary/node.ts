// One node of the simulated network: its process, its data and its defects.
import type { RunNode } from '../../chaos/model/testnet-facts.ts'
import type { SimulatedBlock, SimulatedLedger, SimulatedVote } from './ledger.ts'

export interface SimulatedNode extends RunNode {
  readonly index: number
  /** The weight can change on a chain whose validators change. */
  weight: number
  ledger: SimulatedLedger
  process: 'running' | 'frozen' | 'down'
  pid: number
  startedAt: number
  lastVote: SimulatedVote | undefined
  reorgs: { count: number; deepest: number }
  /** Received blocks that are not imported yet, with the time of their import. */
  readonly pending: Map<SimulatedBlock, number>
  /** Actions that wait until the frozen node continues. */
  readonly held: (() => void)[]
  /** When a hang will end. A request waits for that. */
  thawsAt?: number
  /** Difference of its clock from the runner's, and the skew that a fault adds for its chain, milliseconds. */
  readonly clockMs: number
  skewMs: number

  /** Whether it answers requests for its status. */
  answers: boolean
  /** Whether it accepts blocks of others. */
  follows: boolean
  produces: boolean
  votes: boolean
  /** If set, it accepts only descendants of this block. */
  pin: SimulatedBlock | undefined
  /** If set, its state differs from that of the others from this height on. */
  divergesFrom?: number
  /** If set, it serves another block at a height, or lacks its `oldest` blocks, or has a `hole` above the first. */
  history?: { readonly forgedHeight: number; readonly part: 'hash' | 'transactions' } | 'oldest' | 'hole'
  /** If set, it `panics` when it is asked to shut down, or `hangs` until it is killed. */
  shutdown?: 'panics' | 'hangs'
}

export const hasLightRole = ({ role }: Pick<RunNode, 'role'>): boolean => role === 'light'
