// Animates blocks: a ring around the node that produced one, and a dot along each link that carried it. Each such
// animation is a *flight*.
import type { Spot } from '../../chaos/report/charts/network-layout.ts'
import { circle, clearedPen, coloursOf } from './network-drawing.ts'

/** A flight takes far longer than a real delivery, which would be too fast to see. */
const FLIGHT_MS = 650
/** Further flights are not shown. A node that syncs would start too many. */
const MAX_FLIGHTS = 256
/**
 * After a frame that is this slow, the animation pauses for REST_MS. That leaves the thread to the connections of the
 * light node.
 */
const SLOW_FRAME_MS = 250
const REST_MS = 5_000
const RING_PIXELS = 22

interface Flight {
  /** This equals `to` if the node produced the block itself. */
  readonly from: Spot
  readonly to: Spot
  readonly branch: number
  readonly nodeRadius: number
}

export class BlockFlights {
  readonly #canvas: HTMLCanvasElement
  readonly #reducedMotion = matchMedia('(prefers-reduced-motion: reduce)')
  #flights: (Flight & { readonly since: number })[] = []
  #restsUntil = 0

  constructor(canvas: HTMLCanvasElement) {
    this.#canvas = canvas
  }

  add(flight: Flight): void {
    if (this.#reducedMotion.matches || this.#flights.length >= MAX_FLIGHTS) return
    if (performance.now() < this.#restsUntil) return
    if (this.#flights.length === 0) this.#requestFrame()
    this.#flights.push({ ...flight, since: performance.now() })
  }

  #requestFrame(): void {
    const requestedAt = performance.now()
    requestAnimationFrame(() => {
      if (performance.now() - requestedAt > SLOW_FRAME_MS) this.#restsUntil = performance.now() + REST_MS
      this.#frame()
    })
  }

  #frame(): void {
    const pen = clearedPen(this.#canvas)
    const colour = coloursOf(this.#canvas)
    const now = performance.now()
    this.#flights = this.#flights.filter(({ since }) => now - since < FLIGHT_MS)
    pen.lineWidth = 2
    for (const { from, to, branch, nodeRadius, since } of this.#flights) {
      const done = (now - since) / FLIGHT_MS
      pen.fillStyle = pen.strokeStyle = colour(`b${branch}`)
      pen.globalAlpha = from === to ? 1 - done : 1
      if (from === to) circle(pen, to, nodeRadius + done * RING_PIXELS)
      else {
        // The dot flies from edge to edge, so that it does not cover a letter.
        const edge = nodeRadius / Math.hypot(to.x - from.x, to.y - from.y)
        const share = edge + done * (1 - 2 * edge)
        circle(pen, { x: from.x + share * (to.x - from.x), y: from.y + share * (to.y - from.y) }, 1 + nodeRadius / 8)
        pen.fill()
      }
      pen.stroke()
    }
    if (this.#flights.length > 0) this.#requestFrame()
  }
}
