// Connects the delay line (runtime/network/delay-line.ts) to pods, on a machine whose kernel lacks netem.
//
//   pod: eth0 -> line ==VXLAN==> hub -> sockets of this process -> hub ==> line -> eth0 -> the peer
//
// The hub is a namespace of the agent. Each pod's device `line` is made there, so its tunnel ends there and the pod gets no address.
// The device has the same schedulers as the pod's own, so losses and rates apply on the way in. It vanishes with the agent.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readlinkSync } from 'node:fs'
import { isOpen } from '../../api/link.ts'
import { pause } from '../../foundation/pause.ts'
import type { AgentDelays } from '../../runtime/network/agent.ts'
import { DelayLine, overloadText, splitForLine } from '../../runtime/network/delay-line.ts'
import { pair } from '../../runtime/network/frames.ts'
import { runIp, toolPath, toolsIn } from '../../runtime/network/kernel.ts'
import { MIN_TIMEOUT_MS } from '../../runtime/network/limits.ts'
import type { ActiveRow } from '../../runtime/network/parts.ts'
import type { PodNetwork } from './pod-network.ts'

/** Link-local addresses, which no cluster gives to its pods. */
const ENDS = { host: '169.254.117.1', hub: '169.254.117.2', port: 4_789 }
/** Above that of any pod's device, with the headers of VXLAN. */
const TUNNEL_MTU = 65_535
const DEVICE = 'trellis-line'
const TABLE = 'netdev trellis_line'
const REMOVE_TABLE = `add table ${TABLE}\ndelete table ${TABLE}\n`
/** The mark of a packet that has been delayed. */
const RETURNED = '0x7e11'
const MAX_VXLAN_ID = 2 ** 24 - 1

export interface MachineLine {
  readonly line: DelayLine
  /** The file of the hub's namespace. */
  readonly hub: string
}

/** @throws KernelRefused when the kernel lacks VXLAN or rules for outgoing packets of devices, and the system's errors */
export async function startMachineLine(): Promise<MachineLine> {
  // It holds the namespace, and ends when its input does, with this process.
  const holder = spawn('unshare', ['--net', 'ip', '-batch', '-'], {
    env: { PATH: toolPath() },
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  await once(holder, 'spawn')
  const hub = `/proc/${holder.pid}/ns/net`
  try {
    // Reading the link fails when the holder has ended.
    while (readlinkSync(hub) === readlinkSync('/proc/self/ns/net')) await pause(10)
    await runIp(hub, [`link add trial type vxlan id 1 dstport ${ENDS.port}`])
    await toolsIn(hub)('nft', ['-c', '-f', '-'], steeringScript('lo', 'trial', new Map()))
    await runIp(hub, ['link del trial'])
    // The tunnel of an earlier process in this pod may not be gone yet.
    await runIp(undefined, ['link del tunnel']).catch(() => {})
    await runIp(undefined, [
      `link add tunnel mtu ${TUNNEL_MTU} type veth peer name tunnel mtu ${TUNNEL_MTU} netns ${holder.pid}`,
      `address add ${ENDS.host}/30 dev tunnel`,
      'link set tunnel up',
    ])
    await runIp(hub, [`address add ${ENDS.hub}/30 dev tunnel`, 'link set tunnel up'])
    // What the sockets receive leaves a pod, so only the hub may send to them.
    const guard = `type filter hook input priority filter; udp dport ${ENDS.port} iifname != tunnel drop;`
    await toolsIn()('nft', ['-f', '-'], `table ip trellis_line { chain in { ${guard} }; }\n`)
    return { line: await DelayLine.start(ENDS, async () => {}), hub }
  } catch (error) {
    holder.kill()
    throw error
  }
}

/** Returns the script for `nft -f`. `slow`: for how many milliseconds the packets to each address are to be delayed. */
function steeringScript(own: string, line: string, slow: ReadonlyMap<string, number>): string {
  const members = [...slow].flatMap(([host, ms]) => (ms < MIN_TIMEOUT_MS ? [] : `${host} timeout ${Math.floor(ms)}ms`))
  return `${REMOVE_TABLE}table ${TABLE} {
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

export class PodDelays implements AgentDelays {
  readonly #machine: MachineLine
  readonly #network: Pick<PodNetwork, 'file' | 'address' | 'device'>
  readonly #id: number
  /** For each row that the line has: its count of dropped packets when the row began. */
  readonly #rows = new Map<string, number>()
  /** The rows that an earlier agent has applied; undefined until the first are known. */
  #inherited: ReadonlySet<string> | undefined
  #hasDevice = false

  constructor(machine: MachineLine, network: Pick<PodNetwork, 'file' | 'address' | 'device'>) {
    this.#machine = machine
    this.#network = network
    lastId = (lastId % MAX_VXLAN_ID) + 1
    this.#id = lastId
  }

  async prepare(rows: readonly ActiveRow[]): Promise<void> {
    const slow = rows.filter(row => this.#linksOf(row).length > 0)
    if (!this.#inherited && slow.length > 0) await this.close(true)
    this.#inherited ??= new Set(slow.map(row => this.#keyOf(row)))
    if (this.#hasDevice || slow.length === 0) return
    const { file, device } = this.#network
    // `gso_max_segs` makes the kernel split large packets into those of the wire before they enter the tunnel.
    const tunnel = `type vxlan id ${this.#id} remote ${ENDS.host} dstport ${ENDS.port} nolearning`
    await runIp(this.#machine.hub, [`link add ${DEVICE} netns ${file} mtu ${device.mtu} gso_max_segs 1 ${tunnel}`])
    this.#hasDevice = true
    // It needs no IPv6 address. The command fails in a kernel without IPv6.
    await runIp(file, [`link set ${DEVICE} addrgenmode none`]).catch(() => {})
    await runIp(file, [`link set ${DEVICE} up`])
  }

  async apply(rows: readonly ActiveRow[], clock: () => number): Promise<void> {
    if (!this.#hasDevice) return
    const { line } = this.#machine
    const { file, address, device } = this.#network
    const ended = new Set(this.#rows.keys())
    const slow = new Map<string, number>()
    for (const row of rows) {
      const [key, links, leftMs] = [this.#keyOf(row), this.#linksOf(row), row.end - clock()]
      if (links.length === 0) continue
      ended.delete(key)
      this.#rows.getOrInsertComputed(key, () => line.dropped)
      for (const { host } of links) slow.set(host, Math.max(leftMs, slow.get(host) ?? 0))
      const byPair = new Map(links.map(({ host, link }) => [pair(address, host), link]))
      await line.set(key, { links: byPair, endsAt: Date.now() + leftMs })
    }
    await toolsIn(file)('nft', ['-f', '-'], steeringScript(device.name, DEVICE, slow))
    for (const key of ended) {
      this.#rows.delete(key)
      await line.set(key, undefined)
    }
  }

  failureOf(row: ActiveRow): string | undefined {
    const key = this.#keyOf(row)
    if (this.#inherited?.has(key)) return 'the net agent was restarted, and meanwhile the delayed packets were lost'
    const before = this.#rows.get(key)
    const dropped = before === undefined ? 0 : this.#machine.line.dropped - before
    return dropped > 0 ? overloadText(dropped) : undefined
  }

  /** Removes the device and its rules. Never rejects, because they may be gone with the pod. `always`: also those of an earlier agent. */
  async close(always = false): Promise<void> {
    if (!this.#hasDevice && !always) return
    const { file } = this.#network
    await toolsIn(file)('nft', ['-f', '-'], REMOVE_TABLE).catch(() => {})
    await runIp(file, [`link del ${DEVICE}`]).catch(() => {})
  }

  #keyOf({ experiment, row }: ActiveRow): string {
    return `${this.#id} ${experiment} ${row.id}`
  }

  #linksOf({ row }: ActiveRow) {
    return row.classes.flatMap(({ direction, link, peers }) => {
      const { line } = splitForLine(link)
      return direction === 'in' || isOpen(line) ? [] : peers.map(({ host }) => ({ host, link: line }))
    })
  }
}
