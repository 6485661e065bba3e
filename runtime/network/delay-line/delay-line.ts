// The *delay line* delays, reorders and corrupts packets where the kernel lacks netem. A kernel rule sends the packets
// of slow links into a VXLAN tunnel. The tunnel ends at UDP sockets of this process, which returns each packet when it
// is due. Other packets never leave the kernel.
// local/network/hub-line.ts and pod-delays.ts write that kernel rule, and line-delays.ts passes the link rules to the
// line.

import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import TinyQueue from 'tinyqueue'
import { composeLinks, type Link, linkWith, openLink } from '../../../api/control/link.ts'
import { plural } from '../../../foundation/text/format.ts'
import { runIp } from '../kernel.ts'
import { completeChecksum, corrupt, pairOf } from './frames.ts'

/** The line holds at most this many bytes, which is one second of 500 Mbit/s. */
const MAX_HELD_BYTES = 64 * 1_024 * 1_024
/**
 * An ordinary user gets small receive buffers on many systems, so the kernel spreads the flows over several sockets.
 */
const SOCKETS = 16
const BUFFER_BYTES = 8 * 1_024 * 1_024

/**
 * The ends of the tunnel: that of this process, and the one at which the kernel takes the packets back. They are
 * link-local addresses, which no cluster gives to its pods.
 */
export const LINE = { host: '169.254.117.1', hub: '169.254.117.2', port: 4_789 }
/** The MTU of the tunnel exceeds that of any node's device plus the headers of VXLAN. */
const TUNNEL_MTU = 65_535

/**
 * Returns the arguments of `ip link add` for a device that leads into the line. `gso_max_segs` makes the kernel split
 * large packets into those of the wire before they enter it.
 */
export const lineDevice = (id: number): string =>
  `gso_max_segs 1 type vxlan id ${id} remote ${LINE.host} dstport ${LINE.port} nolearning`

/**
 * Returns the properties of a link that the delay line applies, and the others. The kernel's rules count the packets
 * of both.
 */
export function splitForLine({
  delayMs = 0,
  jitterMs = 0,
  correlation = 0,
  reordering = 0,
  corruption = 0,
  ...kernel
}: Link) {
  return { kernel, line: linkWith({ delayMs, jitterMs, correlation, reordering, corruption }) }
}

export const overloadText = (dropped: number): string =>
  `the delay line was overloaded and dropped ${plural(dropped, 'packet')}; use less load, or a kernel with netem`

/** A link rule as the line needs it: its links by pair of hosts (frames.ts), and its end by `performance.now`. */
export interface LineRow {
  readonly links: ReadonlyMap<string, Link>
  readonly endsAt: number
}

interface HeldFrame {
  readonly frame: Buffer
  /** The time on the clock of `performance.now`. */
  readonly dueAt: number
}

/** Returns a standard normal deviate, by the Box-Muller transform. */
const normal = (): number => Math.sqrt(-2 * Math.log(1 - Math.random())) * Math.cos(2 * Math.PI * Math.random())

export class DelayLine {
  readonly #steer: (pairs: readonly string[]) => Promise<void>
  readonly #rows = new Map<string, LineRow>()
  readonly #held = new TinyQueue<HeldFrame>([], (a, b) => a.dueAt - b.dueAt)
  readonly #out = createSocket('udp4')
  /**
   * The link of each pair of hosts, composed of all rules. `deviation` is the jitter of the last packet, in standard
   * deviations.
   */
  #links = new Map<string, { readonly link: Link; deviation: number }>()
  #heldBytes = 0
  #dropped = 0
  #sendTimer: NodeJS.Timeout | undefined
  #endTimer: NodeJS.Timeout | undefined
  #steering: Promise<void> = Promise.resolve()

  private constructor(steer: (pairs: readonly string[]) => Promise<void>) {
    this.#steer = steer
  }

  /**
   * Starts a line with a tunnel to the namespace in the file `hub`. `steer` is called after each change, with the pairs
   * of hosts whose packets must come here. @throws KernelRefused
   */
  static async start(hub: string, steer: (pairs: readonly string[]) => Promise<void>): Promise<DelayLine> {
    const up = (address: string) => [`address add ${address}/30 dev tunnel`, 'link set tunnel up']
    const tunnel = `tunnel mtu ${TUNNEL_MTU}`
    await runIp(undefined, [`link add ${tunnel} type veth peer name ${tunnel} netns ${hub}`, ...up(LINE.host)])
    await runIp(hub, up(LINE.hub))
    const line = new DelayLine(steer)
    line.#out.on('error', () => line.#dropped++).connect(LINE.port, LINE.hub)
    await once(line.#out, 'connect')
    for (let count = 0; count < SOCKETS; count++) await once(line.#listen(), 'listening')
    return line
  }

  /** Packets that were lost so far because they came faster than this process could take them. */
  get dropped(): number {
    const sockets = readFileSync('/proc/net/udp', 'utf8').trim().split('\n').slice(1)
    const port = `:${LINE.port.toString(16).toUpperCase()}`
    const own = sockets.map(line => line.trim().split(/\s+/)).filter(([, local]) => local?.endsWith(port))
    return own.reduce((sum, fields) => sum + Number(fields.at(-1)), this.#dropped)
  }

  /** Replaces the link rule of this key, or removes it. Resolves when that is in force. @throws KernelRefused */
  async set(key: string, row: LineRow | undefined): Promise<void> {
    if (row) this.#rows.set(key, row)
    else this.#rows.delete(key)
    // Updates run one at a time. The first takes all rules that are there by then, so the later ones have little to do.
    this.#steering = this.#steering.catch(() => {}).then(() => this.#update())
    await this.#steering
  }

  /** Removes the rules that have ended, composes the others, and has the kernel steer their packets here. */
  async #update(): Promise<void> {
    const links = new Map<string, { link: Link; deviation: number }>()
    for (const [key, row] of this.#rows) {
      if (row.endsAt <= performance.now()) this.#rows.delete(key)
      else
        for (const [pair, link] of row.links)
          links.set(pair, { link: composeLinks(links.get(pair)?.link ?? openLink, link), deviation: 0 })
    }
    this.#links = links
    clearTimeout(this.#endTimer)
    const next = Math.min(...this.#rows.values().map(({ endsAt }) => endsAt))
    // If the rule cannot be changed, packets pass without delay.
    if (Number.isFinite(next))
      this.#endTimer = setTimeout(() => this.set('', undefined).catch(() => {}), next - performance.now())
    await this.#steer([...links.keys()])
  }

  #listen(): Socket {
    const socket = createSocket({ type: 'udp4', reusePort: true, recvBufferSize: BUFFER_BYTES })
    return socket.on('message', frame => this.#holdFrame(frame)).bind(LINE.port, LINE.host)
  }

  /** Queues a packet from the tunnel for its link's delay, and may corrupt it. Drops it if the queue is full. */
  #holdFrame(frame: Buffer): void {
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
      const { frame } = next
      this.#held.pop()
      this.#out.send(frame, error => {
        this.#heldBytes -= frame.length
        if (error) this.#dropped++
      })
    }
  }
}
