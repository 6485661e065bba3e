// Parses the output of `nft -j list …` for the table of Trellis.
import { isRecord, list } from '../json.ts'
import type { TableContent } from './nft-script.ts'

export interface Count {
  readonly packets: number
  readonly bytes: number
}
export const noCount: Count = { packets: 0, bytes: 0 }
export const add = (a: Count, b: Count): Count => ({ packets: a.packets + b.packets, bytes: a.bytes + b.bytes })

/**
 * Returns the names of the maps and counters.
 * @throws SyntaxError if the text is not JSON.
 */
export function parseContent(json: string): TableContent {
  const maps = entries(json).flatMap(({ map }) => (isRecord(map) ? [String(map.name)] : []))
  return { maps: new Set(maps), counters: new Set(parseCounters(json).keys()) }
}

/**
 * Returns the named counters.
 * @throws SyntaxError if the text is not JSON.
 */
export function parseCounters(json: string): Map<string, Count> {
  const counters = new Map<string, Count>()
  for (const { counter } of entries(json)) {
    if (!isRecord(counter)) continue
    counters.set(String(counter.name), { packets: Number(counter.packets), bytes: Number(counter.bytes) })
  }
  return counters
}

function entries(json: string): Readonly<Record<string, unknown>>[] {
  const value: unknown = JSON.parse(json)
  return isRecord(value) ? list(value.nftables).filter(isRecord) : []
}
