// Types of the record's contents as findings use them.
import type { NodeEvent, NodeEventKind } from '../../api/observation.ts'
import type { SampleRound } from '../convergence.ts'
import type { RunRecord, StatusDigest } from '../record.ts'

export type EventOf<K extends NodeEventKind> = Extract<NodeEvent, { kind: K }>

export interface RunRound extends SampleRound {
  readonly digests: ReadonlyMap<string, StatusDigest>
  /** When each node had the state that it reported. */
  readonly answeredAt: ReadonlyMap<string, number>
}

/** When the process after a killed one started: it does so by itself when the runner is gone. */
export function startedAgain({ samples }: RunRecord, node: string, killedAt: number): number | undefined {
  const next = samples.find(({ node: name, status }) => name === node && status && status.startedAt > killedAt)
  return next?.status?.startedAt
}
