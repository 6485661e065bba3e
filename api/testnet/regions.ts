// Permanent properties of the links between the regions of a testnet.

import { type Link, linkWith, type StreamProperty } from '../control/link.ts'
import { bytesPerSecond, milliseconds, percentage } from '../values/units.ts'
import { modelledLatencyMs } from './geography.ts'
import { type Coordinates, places } from './places.ts'
import type { LinkEntry, TestnetNetwork } from './testnet.ts'

type Region = TestnetNetwork['regions'][number]

/** The region's own coordinates, or those of its place, or of the place with its name. */
function coordinatesOf({ name, place, latitude, longitude }: Region): Coordinates | undefined {
  if (latitude !== undefined && longitude !== undefined) return { latitude, longitude }
  return places.get(place ?? name)
}

export const hasCoordinates = (region: Region): boolean => coordinatesOf(region) !== undefined

/** How to read each property from an entry. Nodes apply permanent links themselves, so these are the properties of streams. */
const values: {
  readonly [Name in Exclude<StreamProperty, 'drop' | 'reordering'>]: (entry: LinkEntry) => number | undefined
} = {
  delayMs: ({ delay }) => parsed(delay, milliseconds),
  jitterMs: ({ jitter }) => parsed(jitter, milliseconds),
  correlation: ({ correlation }) => parsed(correlation, percentage),
  loss: ({ loss }) => parsed(loss, percentage),
  rate: ({ rate }) => parsed(rate, bytesPerSecond),
}
const parsed = (text: string | undefined, parse: (text: string) => number): number | undefined =>
  text === undefined ? undefined : parse(text)

/**
 * The link from one region to another. Each property comes from the entry for this direction, else for the opposite one,
 * else for all links. Without a configured delay it is modelled from the distance: 0 within a region or for unknown places.
 */
export function regionLink(network: TestnetNetwork, from: string, to: string): Link {
  const all = network.links
  const entries = [
    all.find(entry => entry.from === from && entry.to === to),
    all.find(entry => entry.from === to && entry.to === from),
    all.find(entry => entry.from === undefined),
  ].filter(entry => entry !== undefined)
  const given = Object.entries(values).map(([name, read]) => [
    name,
    entries.map(read).find(value => value !== undefined),
  ])
  const { delayMs = mapped(network, from, to), ...others }: Partial<Link> = Object.fromEntries(given)
  return linkWith({ delayMs, ...others })
}

function mapped({ regions }: TestnetNetwork, from: string, to: string): number {
  if (from === to) return 0
  const [a, b] = [from, to]
    .map(name => regions.find(region => region.name === name))
    .map(region => region && coordinatesOf(region))
  return a && b ? modelledLatencyMs(a, b) : 0
}
