// Draws regions or the sides of a cut, links and nodes on a canvas. Blocks in flight have a canvas of their
// own (flights.ts).
import type { Branch } from '../../api/observing/branch.ts'
import { TRUNK } from '../../chaos/model/chain/branches.ts'
import type { NetworkLayout, Spot } from '../../chaos/report/charts/network-layout.ts'
import { required } from '../../foundation/required.ts'
import { plural } from '../../foundation/text/format.ts'
import type { CutInForce } from '../model/cut.ts'

export interface NetworkScene {
  readonly layout: NetworkLayout
  /** This has the branch of each node that answers. */
  readonly branchOf: ReadonlyMap<string, Branch>
  readonly links: ReadonlyMap<string, readonly string[]>
  readonly cut: CutInForce | undefined
  /** This is the name of the selected node, or empty if none is selected. */
  readonly selected: string
}

/** A node needs this radius in pixels to hold the name of its branch. */
const BRANCH_RADIUS = 13
/** Nodes need this many pixels between them for their own names. */
const NAME_SPACING = 64
/** More links are drawn fainter and thinner. */
const FEW_LINKS = 60

type Pen = CanvasRenderingContext2D
type Colours = (name: string) => string

/** Clears the canvas and gives it the resolution of the screen. The pen's unit is a CSS pixel. */
export function clearedPen(canvas: HTMLCanvasElement): Pen {
  const [width, height] = [canvas.clientWidth, canvas.clientHeight].map(size => Math.round(size * devicePixelRatio))
  if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height })
  const pen = required(canvas.getContext('2d'), 'the context of the canvas')
  pen.reset()
  pen.scale(devicePixelRatio, devicePixelRatio)
  return pen
}

/** Returns a function that reads a colour of the style sheet by its name, in the present theme. */
export function coloursOf(canvas: HTMLCanvasElement): Colours {
  const style = getComputedStyle(canvas)
  // The colours are cached, because each read checks whether styles have changed, and a frame needs hundreds of reads.
  const known: Record<string, string> = {}
  return name => (known[name] ??= style.getPropertyValue(`--${name}`))
}

export function circle(pen: Pen, { x, y }: Spot, radius: number): void {
  pen.beginPath()
  pen.arc(x, y, radius, 0, 2 * Math.PI)
}

export function drawNetwork(canvas: HTMLCanvasElement, scene: NetworkScene): void {
  const pen = clearedPen(canvas)
  const colour = coloursOf(canvas)
  Object.assign(pen, { textAlign: 'center', textBaseline: 'middle', lineJoin: 'round' })
  for (const draw of [drawRegions, drawCut, drawLinks, drawNodes, drawNames]) {
    pen.save()
    draw(pen, colour, scene)
    pen.restore()
  }
}

function drawRegions(pen: Pen, colour: Colours, { layout: { regions, regionRadius }, cut }: NetworkScene): void {
  const sides = new Set(cut?.sides?.values())
  pen.fillStyle = colour('well')
  for (const { name, x, y } of regions) {
    const isSide = sides.has(name)
    Object.assign(pen, { strokeStyle: colour(isSide ? 'bad' : 'rule'), lineWidth: isSide ? 2 : 1 })
    pen.setLineDash(isSide ? [7, 6] : [])
    pen.beginPath()
    pen.ellipse(x, y, regionRadius.x, regionRadius.y, 0, 0, 2 * Math.PI)
    pen.fill()
    pen.stroke()
  }
}

/**
 * If the nodes cannot be grouped by side, this draws a line between each two that are separated. Only nodes whose links
 * are shown count.
 */
function drawCut(pen: Pen, colour: Colours, { layout, links, cut }: NetworkScene): void {
  if (!cut || cut.sides) return
  const names = [...links.keys()]
  const pairs = names.flatMap(a => names.filter(b => a < b && cut.areSeparated(a, b)).map(b => [a, b] as const))
  Object.assign(pen, {
    strokeStyle: colour('bad'),
    globalAlpha: 0.8 * Math.min(1, Math.sqrt(FEW_LINKS / pairs.length)),
  })
  pen.setLineDash([3, 5])
  for (const [a, b] of pairs) strokeLine(pen, layout.nodes.get(a), layout.nodes.get(b))
}

function strokeLine(pen: Pen, from: Spot | undefined, to: Spot | undefined): void {
  if (!from || !to) return
  pen.beginPath()
  pen.moveTo(from.x, from.y)
  pen.lineTo(to.x, to.y)
  pen.stroke()
}

function drawLinks(pen: Pen, colour: Colours, { layout, links, branchOf, selected, cut }: NetworkScene): void {
  // Both ends may report a link.
  const pairs = [...links].flatMap(([a, peers]) =>
    peers.filter(b => a < b || !links.get(b)?.includes(a)).map(b => [a, b] as const),
  )
  const usualWidth = pairs.length > FEW_LINKS ? 1 : 1.25
  const alpha = (selected ? 0.25 : 0.55) * Math.min(1, Math.sqrt(FEW_LINKS / pairs.length))
  for (const [a, b] of pairs) {
    // A connection across the cut carries nothing, even while it is open.
    if (cut?.areSeparated(a, b)) continue
    const branch = branchOf.get(a)
    const isOneChain = branch !== undefined && branch === branchOf.get(b)
    const isSelected = a === selected || b === selected
    pen.strokeStyle = colour(isOneChain ? `b${branch.colour}` : 'soft')
    pen.setLineDash(isOneChain ? [] : [3, 5])
    pen.globalAlpha = isSelected ? 0.9 : alpha
    pen.lineWidth = isSelected ? 2 : usualWidth
    strokeLine(pen, layout.nodes.get(a), layout.nodes.get(b))
  }
}

function drawNodes(pen: Pen, colour: Colours, { layout: { nodes, nodeRadius }, branchOf }: NetworkScene): void {
  pen.font = '700 11px system-ui, sans-serif'
  pen.strokeStyle = colour('soft')
  for (const [branch, members] of Map.groupBy(nodes, ([name]) => branchOf.get(name))) {
    pen.fillStyle = colour(branch ? `b${branch.colour}` : 'card')
    for (const [, spot] of members) {
      outline(pen, spot, nodeRadius, branch?.colour ?? 0)
      pen.fill()
      if (!branch) pen.stroke()
    }
    pen.fillStyle = colour(branch ? 'card' : 'soft')
    if (nodeRadius < BRANCH_RADIUS || branch?.name === TRUNK) continue
    for (const [, { x, y }] of members) pen.fillText(branch?.name ?? '?', x, y + 1, 1.7 * nodeRadius)
  }
}

/**
 * Traces a disc, a square or a diamond, depending on the colour, so that nodes without room for a name differ by more
 * than colour.
 */
function outline(pen: Pen, spot: Spot, radius: number, colour: number): void {
  if (colour % 3 === 0) {
    circle(pen, spot, radius)
    return
  }
  const half = 0.92 * radius
  pen.save()
  pen.translate(spot.x, spot.y)
  pen.rotate(colour % 3 === 2 ? Math.PI / 4 : 0)
  pen.beginPath()
  pen.roundRect(-half, -half, 2 * half, 2 * half, radius / 4)
  pen.restore()
}

function drawNames(pen: Pen, colour: Colours, { layout, selected }: NetworkScene): void {
  const { regions, regionRadius, nodes, nodeRadius, spacing } = layout
  // The outline keeps links away from the letters.
  const write = (text: string, x: number, y: number, maxWidth: number): void => {
    pen.strokeText(text, x, y, maxWidth)
    pen.fillText(text, x, y, maxWidth)
  }
  Object.assign(pen, {
    lineWidth: 5,
    strokeStyle: colour('card'),
    fillStyle: colour('soft'),
    font: '600 12px system-ui, sans-serif',
  })
  for (const { name, count, x, y } of regions)
    write(`${name} · ${plural(count, 'node')}`, x, y - regionRadius.y - 11, 2 * regionRadius.x)
  Object.assign(pen, { strokeStyle: colour('well'), fillStyle: colour('ink'), font: '12px system-ui, sans-serif' })
  for (const [name, { x, y }] of nodes)
    if (spacing >= NAME_SPACING || name === selected)
      write(name, x, y + nodeRadius + 15, 1.2 * Math.max(spacing, NAME_SPACING))
  const spot = nodes.get(selected)
  if (!spot) return
  Object.assign(pen, { lineWidth: 2, strokeStyle: colour('ink') })
  circle(pen, spot, nodeRadius + 5)
  pen.stroke()
}
