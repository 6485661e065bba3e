// What was sent to one key. It explains the reads that the recorded blocks do not, and proves reads stale.

import type { OperationOf, StateChange } from '../../../api/operations.ts'
import type { RunHistory } from '../../history/history.ts'
import { lastIndexUpTo } from '../../history/spans.ts'
import { workloadOf } from '../../history/workload.ts'

type Send = OperationOf<'send'>

/** When a write was first sent, and the highest block that may have executed it. */
interface Write {
  readonly sentAt: number
  height: number
}

export class KeyWrites {
  /** The writes of each value. */
  readonly values = new Map<string | null, Write>()
  /** Ordered by time. Each has the greatest height so far. */
  readonly additions: Write[] = []
  /** The writes that were acknowledged as executed, by their ends. Each is higher than the one before. */
  readonly acknowledged: Send[] = []
  /** When each value was first sent without an id, so that no block can show it. Undefined stands for any value. */
  readonly untraced = new Map<string | null | undefined, number>()

  /** Tells whether a write without an id may have given the key this value by then. */
  mayBeUntraced(value: string | null, at: number): boolean {
    const isAmount = this.additions.length > 0
    return [value, undefined, ...(isAmount ? this.untraced.keys() : [])].some(it => this.untraced.get(it)! <= at)
  }

  /** Returns the highest write that was acknowledged as executed before a time. */
  acknowledgedBefore(at: number): Send | undefined {
    return this.acknowledged[lastIndexUpTo(this.acknowledged, ({ end }) => end, at - 1)]
  }

  add(change: StateChange, height: number, send: Send | undefined): void {
    const sentAt = send?.start ?? -Infinity
    const value = 'set' in change ? change.set : undefined
    if (send && send.id === undefined) this.untraced.set(value, Math.min(sentAt, this.untraced.get(value) ?? sentAt))
    // The loser of a conflict must not leave a balance in doubt for ever.
    if (value === undefined) return void this.additions.push({ sentAt, height: height === Infinity ? 0 : height })
    const other = this.values.get(value) ?? { sentAt, height }
    this.values.set(value, { sentAt: Math.min(sentAt, other.sentAt), height: Math.max(height, other.height) })
  }
}

/** Returns the writes to each of these keys. */
export function writesByKey(history: RunHistory, keys: ReadonlySet<string>): ReadonlyMap<string, KeyWrites> {
  const { log, keptExecutions } = workloadOf(history)
  const byKey = new Map(keys.values().map(key => [key, new KeyWrites()]))
  const acknowledged: [Send, readonly StateChange[]][] = []
  for (const transaction of [...log.sent, ...log.transactions.values().filter(({ sends }) => sends.length === 0)]) {
    const { sends, executions } = transaction
    const send = sends.find(({ outcome }) => outcome !== 'failed')
    const kept = keptExecutions(transaction).at(-1)
    const height = kept?.block.height ?? (sends.length === 1 ? send?.height : undefined) ?? Infinity
    const changes = send?.changes ?? executions.flatMap(({ result }) => result.changes ?? [])
    for (const change of changes) byKey.get(change.key)?.add(change, height, send)
    const done = sends.find(({ outcome, height }) => outcome === 'ok' && height !== undefined)
    if (done && kept?.result.failure === undefined) acknowledged.push([done, changes])
  }
  for (const [send, changes] of acknowledged.sort(([a], [b]) => a.end - b.end))
    for (const { key } of changes) {
      const own = byKey.get(key)?.acknowledged
      if (own && send.height! > (own.at(-1)?.height ?? -1)) own.push(send)
    }
  for (const { additions } of byKey.values())
    for (const [index, write] of additions.sort((a, b) => a.sentAt - b.sentAt).entries())
      write.height = Math.max(write.height, additions[index - 1]?.height ?? 0)
  return byKey
}
