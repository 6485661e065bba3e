// Draws regions, links and nodes on a canvas. Blocks in flight have a canvas of their own (flights.ts).
import type { NetworkLayout, Spot } from '../../chaos/report/html/network-layout.ts'
import { branchOfLetter } from '../model/chains.ts'

export interface NetworkScene {
  readonly layout: NetworkLayout
  /** The chain of each node that answers. */
  readonly letters: ReadonlyMap<string, string>
  readonly links: ReadonlyMap<string, readonly string[]>
  readonly areSeparated: (a: string, b: string) => boolean
  /** Empty for none. */
  readonly selected: string
}

/** Pixels that a node needs for its letter, and between nodes for their names. */
const LETTER_RADIUS = 6
const NAME_SPACING = 64
/** More links are drawn fainter and thinner. */
const FEW_LINKS = 60

type Pen = CanvasRenderingContext2D
type Colours = (name: string) => string

/** Clears the canvas and gives it the resolution of the screen. The pen's unit is a CSS pixel. */
export function clearedPen(canvas: HTMLCanvasElement): Pen {
  const [width, height] = [canvas.clientWidth, canvas.clientHeight].map(size => Math.round(size * devicePixelRatio))
  if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height })
  const pen = canvas.getContext('2d')!
  pen.reset()
  pen.scale(devicePixelRatio, devicePixelRatio)
  return pen
}

/** The custom properties of the style sheet, in the present theme. */
export function coloursOf(canvas: HTMLCanvasElement): Colours {
  const style = getComputedStyle(canvas)
  // Each read checks whether styles have changed, and a frame has hundreds of them.
  const known: Record<string, string> = {}
  return name => (known[name] ??= style.getPropertyValue(`--${name}`))
}

export function circle(pen: Pen, { x, y }: Spot, radius: number): void {
  pen.beginPath()
  pen.arc(x, y, radius, 0, 2 * Math.PI)
}

export function drawNetwork(canvas: HTMLCanvasElement, scene: NetworkScene): void {
  const [pen, colour] = [clearedPen(canvas), coloursOf(canvas)]
  Object.assign(pen, { textAlign: 'center', textBaseline: 'middle', lineJoin: 'round' })
  for (const draw of [drawRegions, drawLinks, drawNodes, drawNames]) {
    pen.save()
    draw(pen, colour, scene)
    pen.restore()
  }
}

function drawRegions(pen: Pen, colour: Colours, { layout: { regions, regionRadius } }: NetworkScene): void {
  pen.fillStyle = colour('well')
  pen.strokeStyle = colour('rule')
  for (const { x, y } of regions) {
    pen.beginPath()
    pen.ellipse(x, y, regionRadius.x, regionRadius.y, 0, 0, 2 * Math.PI)
    pen.fill()
    pen.stroke()
  }
}

function drawLinks(pen: Pen, colour: Colours, { layout, links, letters, selected, areSeparated }: NetworkScene): void {
  // Both ends may report a link.
  const pairs = [...links].flatMap(([a, peers]) =>
    peers.filter(b => a < b || !links.get(b)?.includes(a)).map(b => [a, b] as const),
  )
  const alpha = (selected ? 0.25 : 0.55) * Math.min(1, Math.sqrt(FEW_LINKS / pairs.length))
  for (const [a, b] of pairs) {
    const [from, to, letter] = [layout.nodes.get(a), layout.nodes.get(b), letters.get(a)]
    if (!from || !to) continue
    const isCut = areSeparated(a, b)
    const isOneChain = !isCut && letter !== undefined && letter === letters.get(b)
    const isSelected = a === selected || b === selected
    pen.strokeStyle = colour(isOneChain ? `b${branchOfLetter(letter)}` : isCut ? 'bad' : 'soft')
    pen.setLineDash(isOneChain ? [] : [3, 5])
    pen.globalAlpha = isSelected || isCut ? 0.9 : alpha
    pen.lineWidth = isSelected ? 2 : pairs.length > FEW_LINKS ? 1 : 1.25
    pen.beginPath()
    pen.moveTo(from.x, from.y)
    pen.lineTo(to.x, to.y)
    pen.stroke()
  }
}

function drawNodes(pen: Pen, colour: Colours, { layout: { nodes, nodeRadius }, letters }: NetworkScene): void {
  pen.font = `700 ${Math.max(9, nodeRadius * 0.9)}px system-ui, sans-serif`
  pen.strokeStyle = colour('soft')
  for (const [letter, members] of Map.groupBy(nodes, ([name]) => letters.get(name))) {
    pen.fillStyle = colour(letter ? `b${branchOfLetter(letter)}` : 'card')
    for (const [, spot] of members) {
      outline(pen, spot, nodeRadius, letter ? branchOfLetter(letter) : 0)
      pen.fill()
      if (!letter) pen.stroke()
    }
    pen.fillStyle = colour(letter ? 'card' : 'soft')
    if (nodeRadius >= LETTER_RADIUS) for (const [, { x, y }] of members) pen.fillText(letter ?? '?', x, y + 1)
  }
}

/** Disc, square and diamond in turn, so that nodes without room for a letter differ by more than colour. */
function outline(pen: Pen, spot: Spot, radius: number, branch: number): void {
  if (branch % 3 === 0) {
    circle(pen, spot, radius)
    return
  }
  const half = 0.92 * radius
  pen.save()
  pen.translate(spot.x, spot.y)
  pen.rotate(branch % 3 === 2 ? Math.PI / 4 : 0)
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
    write(`${name} · ${count}`, x, y - regionRadius.y - 11, 2 * regionRadius.x)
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
