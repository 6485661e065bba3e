// Turns the two directions of an IBC channel into routes of a bridge. Everything is read from the chains, because a
// relayer may not know what it has skipped.

import { hash } from 'node:crypto'
import type { BridgeRoute, BridgeSettings, RouteEnds, Transfer } from '../../../api/testnet/bridge.ts'
import { required } from '../../../foundation/required.ts'
import { IbcChain, transferAccount } from './chain.ts'
import type { PacketStep } from './events.ts'
import { IbcState, TRANSFER_PORT } from './queries.ts'

/**
 * An urgent transfer times out after 2 to 9 block intervals, depending on its amount. A relayer needs about four, so
 * some transfers arrive in time, some time out, and some are a race.
 */
const URGENT_BLOCKS = { least: 2, choices: 8 }
/** No run takes this long, so a packet that the relayer has skipped stays pending. */
const USUAL_TIMEOUT_MS = 48 * 3_600_000

/** Returns the function that opens the two routes of a bridge. All bridges of a run must use the same one. */
export function ibcRouteOpener() {
  const chains = new Map<string, IbcChain>()
  const chainOf = (testnet: string): IbcChain => chains.getOrInsertComputed(testnet, () => new IbcChain())
  return (bridge: BridgeSettings & Pick<BridgeRoute, 'from' | 'to'>): BridgeRoute[] => {
    let found: readonly [string, string] | undefined
    const route = (from: string, to: string): BridgeRoute => {
      /** Returns the end of the channel on the source, and that on the destination. */
      async function channelsOf({ source, destination }: RouteEnds): Promise<readonly [string, string]> {
        const [first, second] = from === bridge.from ? [source, destination] : [destination, source]
        found ??= await new IbcState(first).findChannel(
          second.TRELLIS_CHAIN_ID,
          required(bridge.ibc, "the bridge's field `ibc`").channel,
        )
        return from === bridge.from ? found : [found[1], found[0]]
      }
      return {
        from,
        to,
        hasTotals: true,
        payer: ({ source }) => transferAccount(source).address,
        async send({ amount, isUrgent }, ends) {
          const [channel] = await channelsOf(ends)
          const timeoutMs = isUrgent
            ? (URGENT_BLOCKS.least + (amount % URGENT_BLOCKS.choices)) * ends.blockIntervalMs
            : USUAL_TIMEOUT_MS
          await chainOf(from).send(ends.source, {
            channel,
            amount,
            timesOutAt: Date.now() + ends.aheadMs + timeoutMs,
            receiver: transferAccount(ends.destination).address,
          })
        },
        async read(ends) {
          const sender = transferAccount(ends.source).address
          const receiver = transferAccount(ends.destination).address
          const [near, far] = await channelsOf(ends)
          const denom = await chainOf(from).denom(ends.source)
          // ICS-20 names a voucher by the hash of its path.
          const voucher = `ibc/${hash('sha256', `${TRANSFER_PORT}/${far}/${denom}`).toUpperCase()}`
          const destination = await chainOf(to).read(ends.destination, ends.signal)
          const source = await chainOf(from).read(ends.source, ends.signal)
          const steps = [
            ...source.steps.filter(({ step, channel }) => step !== 'arrived' && channel === near),
            ...destination.steps.filter(({ step, channel }) => step === 'arrived' && channel === far),
          ]
          const payees = { arrived: { to: receiver, denom: voucher }, refunded: { to: sender, denom } }
          return {
            transfers: transfersIn(steps, await source.state.pendingPackets(near), payees).map(it => ({
              ...it,
              id: `${near}/${it.id}`,
            })),
            totals: { locked: await source.state.escrow(near, denom), issued: await destination.state.supply(voucher) },
            expired: [...(await source.state.expiredClients(near)), ...(await destination.state.expiredClients(far))],
          }
        },
      }
    }
    return [route(bridge.from, bridge.to), route(bridge.to, bridge.from)]
  }
}

/**
 * Returns the transfers of this run, with their sequence as the id. `payees` says who gets which denomination when a
 * transfer arrives (its receiver) and when it is refunded (its sender). A packet of anybody else is listed only while
 * it is pending, and without payments, because middleware may pay it to somebody else than its receiver.
 */
export function transfersIn(
  steps: readonly PacketStep[],
  pending: ReadonlySet<string>,
  payees: Record<'arrived' | 'refunded', { readonly to: string; readonly denom: string }>,
): Transfer[] {
  const ownTransfers = new Map<string, Transfer>()
  const unpaid = (id: string): Transfer => ({ id, arrived: [], refunded: [], isPending: pending.has(id) })
  for (const { step, sequence, data, payments } of steps) {
    if (step !== 'sent') {
      const paid = payments.filter(({ to, denom }) => to === payees[step].to && denom === payees[step].denom)
      ownTransfers.get(sequence)?.[step].push(...paid.map(({ amount }) => amount))
    } else if (
      data?.sender === payees.refunded.to &&
      data.denom === payees.refunded.denom &&
      data.receiver === payees.arrived.to
    )
      ownTransfers.set(sequence, { ...unpaid(sequence), sent: data.amount })
  }
  return [...ownTransfers.values(), ...[...pending.difference(ownTransfers)].map(unpaid)]
}
