// Extracts the values that the messages of a transaction *showed* in their responses and events. The generator's later
// transactions can refer to them, as in `{12.order_id}`. Pure.
import { TxMsgData } from 'cosmjs-types/cosmos/base/abci/v1beta1/abci'
import { tryParseJson } from '../../../foundation/json/json.ts'
import type { ShownValues } from '../../generator/ledger.ts'
import { type ChainEvent, eventsSchema } from '../effects.ts'
import { COIN } from '../spec.ts'
import type { ProtoCodec } from './codec.ts'
import { withoutPackage } from './schema.ts'
import { type SlotValue, slotOfText, slotValuesOf, wordsOfName } from './slots.ts'

/** These events come with every payment, and say nothing about the module. */
const COMMON_EVENTS = new Set(['tx', 'coin_spent', 'coin_received', 'transfer', 'coinbase', 'burn'])
const COMMON_ATTRIBUTES = new Set(['action', 'module', 'sender', 'msg_index', 'authz_msg_index'])
const MAX_VALUES_PER_MESSAGE = 48
const NAME = /^[A-Za-z_][\w.-]{0,63}$/

/**
 * Groups the events by message. The events of each message begin with one that names it, and only SDK 0.50 and later
 * also number them.
 */
function eventsByMessage(events: readonly ChainEvent[]): ChainEvent[][] {
  const groups: ChainEvent[][] = []
  for (const event of events) {
    const isFirst = event.attributes?.some(({ key, value }) => key === 'action' && value?.startsWith('/'))
    if (event.type === 'message' && isFirst) groups.push([])
    if (!COMMON_EVENTS.has(event.type)) groups.at(-1)?.push(event)
  }
  return groups
}

/** Returns the simple values among an event's attributes. A coin gives two: its amount and its denomination. */
function valuesOfEvent({ type, attributes }: ChainEvent): SlotValue[] {
  const context = wordsOfName(withoutPackage(type))
  const valueAt = (path: string, text: string) => ({ ...slotOfText(path, text, context), path, text })
  return (attributes ?? []).flatMap(({ key, value }) => {
    // The values of a typed event are JSON.
    const parsed = value?.startsWith('"') ? tryParseJson(value) : value
    // Empty values, lists and objects are skipped.
    if (typeof parsed !== 'string' || /^($|[[{])/.test(parsed) || !NAME.test(key) || COMMON_ATTRIBUTES.has(key))
      return []
    // A value such as `5stake` is a coin, but one that consists only of hex digits, such as `12abc`, is not.
    const [, amount, denom] =
      (/^\d+[a-z][\w/]{2,}$/.test(parsed) && !/^[0-9a-f]+$/.test(parsed) && COIN.exec(parsed)) || []
    if (!amount || !denom) return [valueAt(key, parsed)]
    return [
      { ...valueAt(key, amount), form: 'amount', isKey: false },
      { ...valueAt(`${key}_denom`, denom), isKey: false },
    ]
  })
}

/** Returns the values in the response of each message. `data` is that field of the transaction's result, in base64. */
function valuesOfResponses(codec: ProtoCodec, data: string): SlotValue[][] {
  try {
    return TxMsgData.decode(Uint8Array.fromBase64(data)).msgResponses.map(({ typeUrl, value }) => {
      const type = typeUrl.slice(1)
      return slotValuesOf(codec.schema, type, codec.decode(type, value))
    })
  } catch {
    // An application may put anything into `data`. Its events are still useful.
    return []
  }
}

/**
 * Returns the values of each message. The first value of a name wins, and the response comes before the events. The
 * names of the second message begin with `message2.`, and so on.
 */
export function shownValuesOf(
  codec: ProtoCodec,
  result: { data?: string | null | undefined; events?: unknown },
): SlotValue[][] {
  const responses = valuesOfResponses(codec, result.data ?? '')
  const events = eventsByMessage(eventsSchema.safeParse(result.events).data ?? [])
  return Array.from({ length: Math.max(responses.length, events.length) }, (_, index) => {
    const prefix = index === 0 ? '' : `message${index + 1}.`
    const byPath = new Map<string, SlotValue>()
    for (const value of [...(responses[index] ?? []), ...(events[index] ?? []).flatMap(valuesOfEvent)])
      byPath.getOrInsert(value.path, { ...value, path: prefix + value.path })
    return [...byPath.values()].slice(0, MAX_VALUES_PER_MESSAGE)
  })
}

/** Returns the values by their names. The keys come first, because the ledger keeps only a limited number of values. */
export const byName = (shown: readonly (readonly SlotValue[])[]): ShownValues =>
  Object.fromEntries(
    shown
      .flat()
      .toSorted((a, b) => Number(b.isKey) - Number(a.isKey))
      .map(({ path, text }) => [path, text]),
  )
