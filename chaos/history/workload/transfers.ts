// Follows each transfer over a bridge through the readings of its route. A *route* is one direction of a bridge, and a
// *reading* is one poll of the transfers on both of its chains.

import type { RouteProgress, Transfer } from '../../../api/testnet/bridge.ts'
import type { RouteRecord } from '../../journal/record.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'

const payments = ['arrived', 'refunded'] as const
type Payment = (typeof payments)[number]

/** A transfer with its history. All times are those of the readings that showed a change. */
export interface SeenTransfer extends Transfer {
  readonly seenAt: number
  readonly changedAt: number
  /** When the transfer last appeared on the source chain. */
  readonly sentAt?: number | undefined
  /**
   * When the transfer disappeared from the source chain. It is absent if the source has the transfer now, or never had
   * it.
   */
  readonly goneAt?: number | undefined
  /** Since when the transfer has had more than one payment. A payment is an arrival or a refund. */
  readonly overpaidAt?: number | undefined
  /** When each of its payments appeared. */
  readonly paidAt: Readonly<Record<Payment, readonly number[]>>
  readonly takenBack: readonly TakenBack[]
}

/**
 * A time in which a transfer had more than one payment, and which ended because a chain took payments back. `arrived`
 * and `refunded` are the last payments that the transfer had in that time.
 */
interface TakenBack extends TimeSpan, Pick<Transfer, Payment> {
  /**
   * The payments that the transfer lost in that time, each with the span in which it was shown. A chain loses its
   * newest payment first.
   */
  readonly lost: readonly LostPayment[]
}
type LostPayment = TimeSpan & { readonly kind: Payment }

/** Returns the transfers as the last reading showed them, in the order in which they appeared. */
export function transfersOf({ readings }: Pick<RouteRecord, 'readings'>): SeenTransfer[] {
  const known = new Map<string, SeenTransfer>()
  const losses = new Map<string, LostPayment[]>()
  for (const { at, transfers } of readings)
    for (const transfer of transfers) {
      const before = known.get(transfer.id)
      // Only a transfer that the source chain has shown before can be gone. It keeps the time at which it disappeared.
      const missingSince = before?.sent === undefined ? before?.goneAt : at
      const goneAt = transfer.sent === undefined ? missingSince : undefined
      const overpaidAt = transfer.arrived.length + transfer.refunded.length > 1 ? (before?.overpaidAt ?? at) : undefined
      const takenBack = [...(before?.takenBack ?? [])]
      const timesOf = (kind: Payment): number[] => transfer[kind].map((_, index) => before?.paidAt[kind][index] ?? at)
      // While a transfer is paid more than once, the payments that disappear are collected. When at most one is left,
      // they become an entry of `takenBack`.
      if (before?.overpaidAt !== undefined) {
        const lost = losses.getOrInsert(transfer.id, [])
        for (const kind of payments)
          lost.push(...before.paidAt[kind].slice(transfer[kind].length).map(from => ({ kind, from, to: at })))
        const { overpaidAt: from, arrived, refunded } = before
        if (overpaidAt === undefined) takenBack.push({ from, to: at, arrived, refunded, lost: lost.splice(0) })
      }
      known.set(transfer.id, {
        ...transfer,
        seenAt: before?.seenAt ?? at,
        changedAt: at,
        sentAt: transfer.sent !== undefined && before?.sent === undefined ? at : before?.sentAt,
        goneAt,
        overpaidAt,
        paidAt: { arrived: timesOf('arrived'), refunded: timesOf('refunded') },
        takenBack,
      })
    }
  return [...known.values()]
}

export const isPaid = ({ arrived, refunded }: Transfer): boolean => arrived.length + refunded.length > 0

/** Returns whether a relayer still has work to do for the transfer. */
export const isInFlight = (transfer: Transfer): boolean =>
  transfer.isPending ?? (transfer.sent !== undefined && !isPaid(transfer))

export function countTransfers({ bridge, from, to, readings }: RouteRecord): RouteProgress {
  const all = transfersOf({ readings })
  return {
    bridge,
    from,
    to,
    sent: all.filter(({ sent }) => sent !== undefined).length,
    arrived: all.filter(({ arrived }) => arrived.length > 0).length,
    refunded: all.filter(({ refunded }) => refunded.length > 0).length,
    pending: all.filter(isInFlight).length,
    isStale: readings.at(-1)?.failure !== undefined,
  }
}
