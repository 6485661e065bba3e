// Permanent properties of the links between the regions of a testnet.

import { type Link, linkWith, type StreamProperty } from '../control/link.ts'
import { bytesPerSecond, milliseconds, percentage } from '../values/units.ts'
import { modelledLatencyMs } from './geography.ts'
import { type Coordinates, places } from './places.ts'
import type { LinkEntry, TestnetNetwork } from './testnet.ts'

type Region = TestnetNetwork['regions'][number]

/** Returns the region's own coordinates, or else those of its place, or else those of the place with its name. */
function coordinatesOf({ name, place, latitude, longitude }: Region): Coordinates | undefined {
  if (latitude !== undefined && longitude !== undefined) return { latitude, longitude }
  return places.get(place ?? name)
}

export const hasCoordinates = (region: Region): boolean => coordinatesOf(region) !== undefined

/**
 * For each property of a link, the function that reads it from an entry of `network.links`. Nodes apply permanent links
 * to their own TCP streams, so properties that need the kernel are not among these.
 */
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
 * Returns the link from one region to another. Each property comes from the entry for this direction, or else for the
 * opposite direction, or else for all links. A delay that is not configured is modelled from the distance. It is 0
 * within a region, and between unknown places.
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
  const { delayMs = modelledDelayMs(network, from, to), ...others }: Partial<Link> = Object.fromEntries(given)
  return linkWith({ delayMs, ...others })
}

function modelledDelayMs({ regions }: TestnetNetwork, from: string, to: string): number {
  if (from === to) return 0
  const [a, b] = [from, to]
    .map(name => regions.find(region => region.name === name))
    .map(region => region && coordinatesOf(region))
  return a && b ? modelledLatencyMs(a, b) : 0
}
