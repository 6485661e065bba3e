// Places the nodes of a testnet in a rectangle, one disc for each region, for the report and for the live page. A
// position depends on neither links nor chains. All lengths are pixels.

import { required } from '../../../foundation/required.ts'

export interface Spot {
  readonly x: number
  readonly y: number
}

export interface NetworkLayout {
  readonly regions: readonly (Spot & { readonly name: string; readonly count: number })[]
  /** This is half the width and half the height of every region. */
  readonly regionRadius: Spot
  /** This has the position of each node, by its name. */
  readonly nodes: ReadonlyMap<string, Spot>
  readonly nodeRadius: number
  /** This is roughly the least distance between two nodes. */
  readonly spacing: number
}

/** This space above each region holds its name. */
const TITLE_HEIGHT = 24
/** This space below all regions holds the name of the lowest node. */
const NAME_HEIGHT = 12
const MARGIN = 4
const MAX_NODE_RADIUS = 18
/** Up to this many nodes stand in a ring, where no link passes through a third node. */
const MAX_RING = 16
/** A ring and a spiral take these shares of their region's radius. */
const RING = 0.66
const SPIRAL = 0.92
/**
 * Rings turn by this share of the step between two nodes. Upright rings would line up the nodes and links of
 * neighbouring regions.
 */
const RING_TURN = 0.125
/** Regions that stand in one column become ellipses, which are at most this many times as wide as high. */
const MAX_STRETCH = 1.8
const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5))

export function networkLayout(
  all: readonly { readonly name: string; readonly region: string }[],
  width: number,
  height: number,
): NetworkLayout {
  const groups = [...Map.groupBy(all, ({ region }) => region)]
  const { centres, radius } = largestDiscs(groups.length, width, height - NAME_HEIGHT)
  const regionRadius = {
    x: centres.every(({ x }) => x === width / 2) ? Math.min(width / 2 - MARGIN, MAX_STRETCH * radius) : radius,
    y: radius,
  }
  const nodes = new Map<string, Spot>()
  const regions = groups.map(([region, members], group) => {
    const centre = required(centres[group], 'the centre of region', region)
    for (const [index, { name }] of members.entries()) {
      const { x, y } = inUnitDisc(index, members.length)
      nodes.set(name, { x: centre.x + x * regionRadius.x, y: centre.y + y * regionRadius.y })
    }
    return { ...centre, name: region, count: members.length }
  })
  const spacing = radius * Math.min(1, ...regions.map(({ count }) => unitSpacing(count)))
  return { regions, regionRadius, nodes, spacing, nodeRadius: Math.min(MAX_NODE_RADIUS, 0.4 * spacing) }
}

/** Places equal discs around the middle of the rectangle, and shrinks them until they do not overlap. */
function largestDiscs(count: number, width: number, height: number): { centres: Spot[]; radius: number } {
  // The first disc is half a step before the top. Two discs in a tall rectangle stand one above the other instead.
  const first = count === 2 && width < height ? 0 : -Math.PI / count
  const angles = Array.from({ length: count }, (_, index) => first + (2 * Math.PI * index) / count)
  const across = spread(angles.map(Math.sin))
  const down = spread(angles.map(angle => -Math.cos(angle)))
  for (let radius = Math.max(1, Math.min(width, height - TITLE_HEIGHT) / 2 - MARGIN); ; radius *= 0.97) {
    const free = { x: width - 2 * (radius + MARGIN), y: height - TITLE_HEIGHT - 2 * (radius + MARGIN) }
    const centres = across.map((x, index) => ({
      x: width / 2 + x * free.x,
      y: (height + TITLE_HEIGHT) / 2 + required(down[index], 'the height of disc', index) * free.y,
    }))
    const areApart = (a: Spot, b: Spot): boolean =>
      a === b || Math.hypot(a.x - b.x, a.y - b.y) >= 2 * radius + Math.min(radius, TITLE_HEIGHT)
    if (radius <= 1 || centres.every(a => centres.every(b => areApart(a, b)))) return { centres, radius }
  }
}

/** Stretches the values to the range from -0.5 to 0.5. If all are equal, they become 0. */
function spread(values: readonly number[]): number[] {
  const low = Math.min(...values)
  const high = Math.max(...values)
  return values.map(value => (high - low < 1e-9 ? 0 : (value - low) / (high - low) - 0.5))
}

/**
 * Returns the position of a node in a disc of radius 1. Few nodes form a ring, and many form Vogel's spiral, which
 * fills a disc evenly.
 */
function inUnitDisc(index: number, count: number): Spot {
  const [distance, angle] =
    count <= MAX_RING
      ? [count === 1 ? 0 : RING, (2 * Math.PI * (index + RING_TURN)) / count]
      : [SPIRAL * Math.sqrt((index + 0.5) / count), index * GOLDEN_ANGLE]
  return { x: distance * Math.sin(angle), y: -distance * Math.cos(angle) }
}

/** Returns roughly the least distance between `count` nodes in a disc of radius 1. */
const unitSpacing = (count: number): number =>
  count <= MAX_RING ? 2 * RING * Math.sin(Math.PI / Math.max(2, count)) : (1.6 * SPIRAL) / Math.sqrt(count)
