// Animates blocks: a ring around the node that produced one, and a dot along each link that carried it.
import type { Spot } from '../../chaos/report/html/network-layout.ts'
import { circle, clearedPen, coloursOf } from './network-drawing.ts'

/** Far longer than a real delivery, which nobody could see. */
const FLIGHT_MS = 650
/** Further ones are not shown, as during a sync. */
const MAX_FLIGHTS = 256
/** After so slow a frame the animation rests, and leaves the thread to the connections of the light node. */
const SLOW_FRAME_MS = 250
const REST_MS = 5_000
const RING_PIXELS = 22

interface Flight {
  /** The same as `to` for a block of the node itself. */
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
        // From edge to edge, so that the dot does not cover a letter.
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
