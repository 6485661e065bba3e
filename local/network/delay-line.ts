// Delays, reorders and corrupts packets where the kernel lacks netem. A rule of the hub sends the packets of slow links into a VXLAN
// tunnel that ends at UDP sockets of this process, which returns each packet when it is due. Other packets never leave the kernel.
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import TinyQueue from 'tinyqueue'
import { composeLinks, type Link, openLink } from '../../api/link.ts'
import { runIp, toolsIn } from '../../chaos/agent/kernel.ts'
import { completeChecksum, corrupt, pairOf } from './frames.ts'
import { HUB_NAMESPACE, LINE, lineCommands, portAt } from './plan.ts'

/** A second of 500 Mbit/s. */
const MAX_HELD_BYTES = 64 * 1_024 * 1_024
/** An ordinary user gets small receive buffers on many systems, so the kernel spreads the flows over several sockets. */
const SOCKETS = 16
const BUFFER_BYTES = 8 * 1_024 * 1_024
const TABLE = 'netdev trellis_line'

/** Links by pair of hosts (frames.ts), until `endsAt`: milliseconds since the epoch, or Infinity. */
export interface LineRow {
  readonly links: ReadonlyMap<string, Link>
  readonly endsAt: number
}

interface HeldFrame {
  readonly frame: Buffer
  /** The time on the clock of `performance.now`. */
  readonly dueAt: number
}

const nft = (script: string): Promise<string> => toolsIn(HUB_NAMESPACE)('nft', ['-f', '-'], script)
const normal = (): number => Math.sqrt(-2 * Math.log(1 - Math.random())) * Math.cos(2 * Math.PI * Math.random())

export class DelayLine {
  readonly #rows = new Map<string, LineRow>()
  readonly #held = new TinyQueue<HeldFrame>([], (a, b) => a.dueAt - b.dueAt)
  readonly #out = createSocket('udp4')
  /** The rows composed. `deviation`: the jitter of the last packet, in standard deviations. */
  #links = new Map<string, { readonly link: Link; deviation: number }>()
  #heldBytes = 0
  #dropped = 0
  #sendTimer: NodeJS.Timeout | undefined
  #endTimer: NodeJS.Timeout | undefined
  /** The pairs that the hub sends here. */
  #steered = ''
  #steering: Promise<void> = Promise.resolve()

  /** @throws KernelRefused when the kernel lacks VXLAN, or rules for devices */
  static async start(nodes: number): Promise<DelayLine> {
    await runIp(undefined, lineCommands.gateway)
    await runIp(HUB_NAMESPACE, lineCommands.hub)
    const ports = Array.from({ length: nodes }, (_, index) => portAt(index))
    await nft(`table ${TABLE} {
      set slow { type ipv4_addr . ipv4_addr; }
      chain in {
        type filter hook ingress devices = { ${ports.join(', ')} } priority filter;
        ip saddr . ip daddr @slow fwd to ${LINE.device}
      }
    }\n`)
    const line = new DelayLine()
    line.#out.on('error', () => line.#dropped++).connect(LINE.port, LINE.hub)
    await once(line.#out, 'connect')
    for (let count = 0; count < SOCKETS; count++) await once(line.#listen(), 'listening')
    return line
  }

  /** Whether the kernel has what `start` needs. To be called in a network namespace that ends afterwards. */
  static async isPossible(): Promise<boolean> {
    const rule = `table ${TABLE} { chain in { type filter hook ingress device lo priority filter; fwd to lo; }; }\n`
    try {
      await runIp(undefined, [`link add type vxlan id 1 dstport ${LINE.port}`])
      await toolsIn()('nft', ['-c', '-f', '-'], rule)
      return true
    } catch {
      return false
    }
  }

  /** Packets that were lost so far because they came faster than this process could take them. */
  get dropped(): number {
    const sockets = readFileSync('/proc/net/udp', 'utf8').trim().split('\n').slice(1)
    const port = `:${LINE.port.toString(16).toUpperCase()}`
    const own = sockets.map(line => line.trim().split(/\s+/)).filter(([, local]) => local?.endsWith(port))
    return own.reduce((sum, fields) => sum + Number(fields.at(-1)), this.#dropped)
  }

  /** Replaces the row of this key, or removes it. Resolves when that is in force. @throws KernelRefused */
  async set(key: string, row: LineRow | undefined): Promise<void> {
    if (row) this.#rows.set(key, row)
    else this.#rows.delete(key)
    // One after the other: the first update takes all rows that are there by then, and leaves the others little to do.
    this.#steering = this.#steering.catch(() => {}).then(() => this.#update())
    await this.#steering
  }

  async #update(): Promise<void> {
    const links = new Map<string, { link: Link; deviation: number }>()
    for (const [key, row] of this.#rows) {
      if (row.endsAt <= Date.now()) this.#rows.delete(key)
      else
        for (const [pair, link] of row.links)
          links.set(pair, { link: composeLinks(links.get(pair)?.link ?? openLink, link), deviation: 0 })
    }
    this.#links = links
    clearTimeout(this.#endTimer)
    const next = Math.min(...this.#rows.values().map(({ endsAt }) => endsAt))
    // If the rule cannot be changed, packets pass without delay.
    if (Number.isFinite(next))
      this.#endTimer = setTimeout(() => this.set('', undefined).catch(() => {}), next - Date.now())
    const pairs = [...links.keys()].join(', ')
    if (pairs === this.#steered) return
    await nft(`flush set ${TABLE} slow\n${pairs && `add element ${TABLE} slow { ${pairs} }\n`}`)
    this.#steered = pairs
  }

  #listen(): Socket {
    const socket = createSocket({ type: 'udp4', reusePort: true, recvBufferSize: BUFFER_BYTES })
    return socket.on('message', frame => this.#take(frame)).bind(LINE.port, LINE.host)
  }

  #take(frame: Buffer): void {
    const pair = pairOf(frame)
    if (pair === undefined) return
    if (this.#heldBytes + frame.length > MAX_HELD_BYTES) {
      this.#dropped++
      return
    }
    const state = this.#links.get(pair) ?? { link: openLink, deviation: 0 }
    const { delayMs = 0, jitterMs = 0, correlation = 0, reordering = 0, corruption = 0 } = state.link
    completeChecksum(frame)
    if (Math.random() < corruption) corrupt(frame, Math.random())
    state.deviation = correlation * state.deviation + Math.sqrt(1 - correlation ** 2) * normal()
    const waitMs = Math.random() < reordering ? 0 : Math.max(0, delayMs + jitterMs * state.deviation)
    const held = { frame, dueAt: performance.now() + waitMs }
    this.#held.push(held)
    this.#heldBytes += frame.length
    if (this.#held.peek() === held) this.#sendDue()
  }

  #sendDue(): void {
    clearTimeout(this.#sendTimer)
    for (let next = this.#held.peek(); next; next = this.#held.peek()) {
      const waitMs = next.dueAt - performance.now()
      if (waitMs > 0) {
        this.#sendTimer = setTimeout(() => this.#sendDue(), Math.ceil(waitMs))
        return
      }
      const { frame } = this.#held.pop()!
      this.#out.send(frame, error => {
        this.#heldBytes -= frame.length
        if (error) this.#dropped++
      })
    }
  }
}
