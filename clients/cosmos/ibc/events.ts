// Reads what a transaction did to IBC packets. Payments are taken from the events of the bank, not from what IBC says
// it paid. Pure.

import { z } from 'zod'
import { tryParseJson } from '../../../foundation/json/json.ts'

const eventsSchema = z.array(
  z.object({
    type: z.string(),
    attributes: z.array(z.object({ key: z.string(), value: z.string().nullish() })).nullish(),
  }),
)
const packetDataSchema = z.object({ sender: z.string(), receiver: z.string(), amount: z.string(), denom: z.string() })

const steps = {
  send_packet: 'sent',
  recv_packet: 'arrived',
  acknowledge_packet: 'refunded',
  timeout_packet: 'refunded',
} as const

/**
 * A step is what one message did with one packet. Every acknowledgement is a step `refunded`, but that of a successful
 * transfer has no payments. A message that relays a packet for the second time has none either.
 */
export interface PacketStep {
  /** The field of the bridge's `Transfer` in which this step is recorded. */
  readonly step: (typeof steps)[keyof typeof steps]
  /** The end of the channel on the chain that has the event. */
  readonly channel: string
  readonly sequence: string
  /** This is undefined if the event contains no transfer in JSON. */
  readonly data: z.infer<typeof packetDataSchema> | undefined
  readonly payments: readonly { readonly to: string; readonly amount: string; readonly denom: string }[]
}

/** Parses a list such as `5stake,20ufee`. */
const parseCoins = (text: string) =>
  [...text.matchAll(/(\d+)([^,]+)/g)].flatMap(([, amount, denom]) => (amount && denom ? { amount, denom } : []))

/** Returns the steps in the events of a transaction that has succeeded. */
export function packetSteps(events: unknown): PacketStep[] {
  const messages: { type: string; fields: Partial<Record<string, string>> }[][] = []
  for (const { type, attributes } of eventsSchema.parse(events ?? [])) {
    const fields = Object.fromEntries((attributes ?? []).map(({ key, value }) => [key, value ?? '']))
    // The events of each message begin with a `message` event that names its action. Those before the first message
    // belong to the fee, and are dropped.
    if (type === 'message' && fields.action) messages.push([])
    messages.at(-1)?.push({ type, fields })
  }
  return messages.flatMap(messageEvents => {
    const payments = messageEvents.flatMap(({ type, fields: { receiver: to = '', amount: coins = '' } }) =>
      type === 'coin_received' ? parseCoins(coins).map(coin => ({ to, ...coin })) : [],
    )
    return messageEvents.flatMap(({ type, fields }) => {
      if (!Object.hasOwn(steps, type)) return []
      const step = steps[type as keyof typeof steps]
      const channel = (step === 'arrived' ? fields.packet_dst_channel : fields.packet_src_channel) ?? ''
      const { data } = packetDataSchema.safeParse(
        tryParseJson(String(Buffer.from(fields.packet_data_hex ?? '', 'hex'))),
      )
      return { step, channel, sequence: fields.packet_sequence ?? '', data, payments }
    })
  })
}
