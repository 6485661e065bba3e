// The addresses of a testnet's network, and the commands that build it. Each node has a network namespace, which a veth
// pair connects to the *hub*, a bridge in a namespace of its own. The network process (main.ts) is connected to the hub
// too, as the *gateway*. Pure. Paths are relative to the testnet's folder.

/**
 * Returns the IP address of the node at this index. Every testnet has the same private subnet. It is not the range for
 * tests, 198.18.0.0/15, because geth's discovery would ignore those addresses.
 */
export const hostAt = (index: number): string => `10.99.0.${index + 1}`
/** The address of the network process, from which forwarded connections come. */
export const GATEWAY = '10.99.0.254'
/**
 * Returns the address at which the process of the sidecars serves the ports of the node with this host. The address is
 * in the gateway's namespace.
 */
export const sharedHostOf = (host: string): string => host.replace(/^10\./, '127.')

/** Each namespace is mounted on an empty file. The mounts are visible only inside the testnet. */
export const HUB_NAMESPACE = './hub.netns'
export const namespaceOf = (node: string): string => `./nodes/${node}/netns`

/** Returns the name of the hub's device that leads to the node at this index. */
export const portAt = (index: number): string => `port${index + 1}`
/** Returns a node's MAC address, which is a locally administered one. */
const macAt = (index: number): string => `02:00:00:00:00:${(index + 1).toString(16).padStart(2, '0')}`

/** Returns the commands for `ip` in the namespace of the network process. */
export const gatewayCommands = (nodes: readonly string[]): string[] => [
  `link add gateway type veth peer name uplink netns ${HUB_NAMESPACE}`,
  `address add ${GATEWAY}/24 dev gateway`,
  'link set gateway up',
  'link set lo up',
  ...nodes.map(
    (node, index) =>
      `link add ${portAt(index)} netns ${HUB_NAMESPACE} type veth peer name eth0 address ${macAt(index)} netns ${namespaceOf(node)}`,
  ),
]

/** Returns the commands for `ip` in the namespace of the hub. */
export const hubCommands = (nodes: readonly string[]): string[] => [
  'link add bridge0 up type bridge mcast_snooping 0',
  ...['uplink', ...nodes.map((_, index) => portAt(index))].map(port => `link set dev ${port} master bridge0 up`),
]

/**
 * Returns the commands for `ip` in the namespace of one of `count` nodes. The node gets no IPv6 address, because that
 * would bypass the rules of faults. Its ARP entries are permanent, because the kernel learns only 1,024 entries for all
 * namespaces together (`gc_thresh3`), which 33 nodes exceed.
 */
export const nodeCommands = (index: number, count: number, hasIpv6: boolean): string[] => [
  `address add ${hostAt(index)}/24 dev eth0`,
  ...(hasIpv6 ? ['link set eth0 addrgenmode none'] : []),
  'link set eth0 up',
  'link set lo up',
  'route add 224.0.0.0/4 dev eth0',
  ...Array.from({ length: count }, (_, other) => other)
    .filter(other => other !== index)
    .map(other => `neighbour add ${hostAt(other)} lladdr ${macAt(other)} dev eth0 nud permanent`),
]

/**
 * Returns the nft rules of a node's *gate*, which keeps the packets of peers from a starting client
 * (clients/sidecar/network/peer-hold.ts). The sidecar opens the gate with a datagram to the node's `p2p` port
 * (clients/sidecar/network/direct.ts). Peers can connect meanwhile, and TCP later sends their first bytes again. TCP
 * traffic of the `p2p` port always passes, because it belongs to a built-in node.
 */
export const gateRules = (p2p: number): string => `add table ip trellis_gate
delete table ip trellis_gate
table ip trellis_gate {
  set open { type ipv4_addr; flags dynamic; size 8; }
  chain in {
    type filter hook input priority filter; policy drop;
    iif lo udp dport ${p2p} add @open { ip daddr & 0.0.0.0 } drop
    ip saddr ${GATEWAY} udp dport ${p2p} add @open { ip daddr & 0.0.0.0 } drop
    ip daddr & 0.0.0.0 @open accept
    iif lo accept
    ip saddr ${GATEWAY} accept
    ip protocol icmp accept
    tcp flags & (syn | rst) != 0 accept
    tcp dport ${p2p} accept
    tcp sport ${p2p} accept
  }
}`
