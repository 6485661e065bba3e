// Connects the *delay line* to the *hub*. The delay line is a process that delays packets where the kernel has no netem
// (runtime/network/delay-line/). The hub is the bridge between the nodes of a testnet. A rule on the hub sends the
// packets of slow links into the tunnel of the delay line. Pods use a rule for outgoing packets instead, which would
// require Linux 5.16 here.
import { DelayLine, LINE, lineDevice } from '../../runtime/network/delay-line/delay-line.ts'
import { runIp, toolsIn } from '../../runtime/network/kernel.ts'
import { HUB_NAMESPACE, portAt } from './plan.ts'

const TABLE = 'netdev trellis_line'

const nft = (script: string): Promise<string> => toolsIn(HUB_NAMESPACE)('nft', ['-f', '-'], script)

/**
 * Starts the delay line for a hub with this many nodes.
 * @throws KernelRefused if the kernel lacks VXLAN or nftables rules for devices.
 */
export async function startHubLine(nodes: number): Promise<DelayLine> {
  await runIp(HUB_NAMESPACE, [
    `link add line ${lineDevice(1)}`,
    'link set line master bridge0',
    'link set line type bridge_slave learning off flood off',
    'link set line up',
  ])
  const ports = Array.from({ length: nodes }, (_, index) => portAt(index))
  await nft(`table ${TABLE} {
    set slow { type ipv4_addr . ipv4_addr; }
    chain in {
      type filter hook ingress devices = { ${ports.join(', ')} } priority filter;
      ip saddr . ip daddr @slow fwd to line
    }
  }\n`)
  let steered = ''
  return await DelayLine.start(HUB_NAMESPACE, async slow => {
    const pairs = slow.join(', ')
    if (pairs === steered) return
    await nft(`flush set ${TABLE} slow\n${pairs && `add element ${TABLE} slow { ${pairs} }\n`}`)
    steered = pairs
  })
}

/**
 * Returns whether the kernel has what `startHubLine` needs. To be called in a network namespace that ends afterwards.
 */
export async function isHubLinePossible(): Promise<boolean> {
  const rule = `table ${TABLE} { chain in { type filter hook ingress device lo priority filter; fwd to lo; }; }\n`
  try {
    await runIp(undefined, [`link add type vxlan id 1 dstport ${LINE.port}`])
    await toolsIn()('nft', ['-c', '-f', '-'], rule)
    return true
  } catch {
    return false
  }
}
