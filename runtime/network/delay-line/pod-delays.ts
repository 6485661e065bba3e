// Connects the delay line (delay-line.ts) to pods and containers, on a machine whose kernel lacks netem.
//
//   pod: eth0 -> line ==VXLAN==> hub -> sockets of this process -> hub ==> line -> eth0 -> the peer
//
// The hub is a network namespace of this process, which is the net agent or the engine agent. Each pod's device `line`
// is created there, so its tunnel ends there and the pod gets no further address.
// The device has the same schedulers as the pod's own, so losses and rates apply on the way into the line.
// It disappears when this process ends.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readlinkSync } from 'node:fs'
import { isIPv4 } from 'node:net'
import { pause } from '../../../foundation/async/pause.ts'
import { runIp, toolPath, toolsIn } from '../kernel.ts'
import { MIN_TIMEOUT_MS } from '../limits.ts'
import type { ActiveRow } from '../parts.ts'
import type { Device } from '../traffic-control/tc-commands.ts'
import { DelayLine, LINE, lineDevice } from './delay-line.ts'
import { LineDelays, slowLinks } from './line-delays.ts'

const DEVICE = 'trellis-line'
const TABLE = 'netdev trellis_line'
const removal = (table: string): string => `add table ${table}\ndelete table ${table}\n`
/** The mark of a packet that has been delayed. */
const RETURNED = '0x7e11'
const MAX_VXLAN_ID = 2 ** 24 - 1

interface DelayedDevice {
  /** The file of its network namespace. */
  readonly file: string
  readonly address: string
  readonly device: Device
}

export interface MachineLine {
  readonly line: DelayLine
  /** The file of the hub's namespace. */
  readonly hub: string
}

/**
 * Creates the hub, and starts the delay line for all pods or containers of a machine.
 * @throws KernelRefused if the kernel lacks VXLAN or rules for the outgoing packets of devices, or the system's error.
 */
export async function startMachineLine(): Promise<MachineLine> {
  // This child keeps the namespace alive. It ends when its input is closed, which happens when this process ends.
  const holder = spawn('unshare', ['--net', 'ip', '-batch', '-'], {
    env: { PATH: toolPath() },
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  await once(holder, 'spawn')
  const hub = `/proc/${holder.pid}/ns/net`
  try {
    // Reading the link fails when the holder has ended.
    while (readlinkSync(hub) === readlinkSync('/proc/self/ns/net')) await pause(10)
    await runIp(hub, [`link add trial type vxlan id 1 dstport ${LINE.port}`])
    await toolsIn(hub)('nft', ['-c', '-f', '-'], steeringScript(TABLE, 'lo', 'trial', new Map()))
    await runIp(hub, ['link del trial'])
    // The tunnel of an earlier process in this pod may not be gone yet.
    await runIp(undefined, ['link del tunnel']).catch(() => {})
    // Only the hub may send to the sockets, because whatever they receive is sent out of a pod.
    const guard = `type filter hook input priority filter; udp dport ${LINE.port} iifname != tunnel drop;`
    await toolsIn()('nft', ['-f', '-'], `table ip trellis_line { chain in { ${guard} }; }\n`)
    return { line: await DelayLine.start(hub, async () => {}), hub }
  } catch (error) {
    holder.kill()
    throw error
  }
}

/**
 * Returns the script for `nft -f`. `slow` says for how many more milliseconds the packets to each address go through
 * the line.
 */
function steeringScript(table: string, own: string, line: string, slow: ReadonlyMap<string, number>): string {
  const members = [...slow].flatMap(([host, ms]) => (ms < MIN_TIMEOUT_MS ? [] : `${host} timeout ${Math.floor(ms)}ms`))
  return `${removal(table)}table ${table} {
    set slow { type ipv4_addr; flags timeout; ${members.length > 0 ? `elements = { ${members.join(', ')} };` : ''} }
    chain out {
      type filter hook egress device "${own}" priority filter;
      meta mark ${RETURNED} meta mark set 0 accept
      ip daddr @slow fwd to "${line}"
    }
    chain back {
      type filter hook ingress device "${line}" priority filter;
      meta mark set ${RETURNED} fwd to "${own}"
    }
  }\n`
}

let lastId = 0

/** Sends the packets of slow links from one device of a pod or a container through the machine's delay line. */
export class PodDelays extends LineDelays {
  readonly #machine: MachineLine
  readonly #network: DelayedDevice
  readonly #id: number
  readonly #device: string
  readonly #table: string
  /** The link rules that an earlier process has applied. It is undefined until the first rules are known. */
  #inherited: ReadonlySet<string> | undefined
  hasDevice = false

  /** `suffix` differs between the devices of one namespace. */
  constructor(machine: MachineLine, network: DelayedDevice, suffix = '') {
    super(machine.line, network.address)
    this.#machine = machine
    this.#network = network
    lastId = (lastId % MAX_VXLAN_ID) + 1
    this.#id = lastId
    this.#device = DEVICE + suffix
    this.#table = TABLE + suffix
  }

  /** Creates the device that leads into the delay line, as soon as a link rule needs it. */
  async prepare(rows: readonly ActiveRow[]): Promise<void> {
    const slow = rows.filter(row => slowLinks(row).length > 0)
    if (!this.#inherited && slow.length > 0) await this.close(true)
    this.#inherited ??= new Set(slow.map(row => this.keyOf(row)))
    if (this.hasDevice || slow.length === 0) return
    const { file, device } = this.#network
    await runIp(this.#machine.hub, [`link add ${this.#device} netns ${file} mtu ${device.mtu} ${lineDevice(this.#id)}`])
    this.hasDevice = true
    // It needs no IPv6 address. The command fails in a kernel without IPv6.
    await runIp(file, [`link set ${this.#device} addrgenmode none`]).catch(() => {})
    await runIp(file, [`link set ${this.#device} up`])
  }

  override async apply(rows: readonly ActiveRow[], clock: () => number): Promise<void> {
    if (!this.hasDevice) return
    await super.apply(rows, clock)
    const { file, device } = this.#network
    const slow = new Map<string, number>()
    for (const row of rows)
      for (const { host } of slowLinks(row))
        if (isIPv4(host)) slow.set(host, Math.max(row.end - clock(), slow.get(host) ?? 0))
    await toolsIn(file)('nft', ['-f', '-'], steeringScript(this.#table, device.name, this.#device, slow))
  }

  override failureOf(row: ActiveRow): string | undefined {
    if (!this.#inherited?.has(this.keyOf(row))) return super.failureOf(row)
    return 'the net agent was restarted, and meanwhile the delayed packets were lost'
  }

  /**
   * Removes the device and its rules. With `always`, it also removes those of an earlier process. Never rejects,
   * because they may have gone with the pod.
   */
  async close(always = false): Promise<void> {
    if (!this.hasDevice && !always) return
    const { file } = this.#network
    await toolsIn(file)('nft', ['-f', '-'], removal(this.#table)).catch(() => {})
    await runIp(file, [`link del ${this.#device}`]).catch(() => {})
  }
}
