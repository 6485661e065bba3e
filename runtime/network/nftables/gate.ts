// The nftables rules of the *gate*, with which a sidecar in a pod or a container blocks its client's traffic with peers
// (api/control/gate.ts). Pure. The sidecar needs no privileges: it closes and opens the gate with *orders*, which are
// UDP datagrams that the rules tell apart by their length.
import { GATE } from '../../../api/control/gate.ts'

const TABLE = 'ip trellis_gate'
const UDP_HEADER_BYTES = 8
/** This key is the same for every packet, so that the set works as a switch. */
const ANY = 'ip daddr & 0.0.0.0'

/** The script for `nft -f` that removes the gate, if there is one. */
export const REMOVE_GATE = `add table ${TABLE}\ndelete table ${TABLE}\n`

/**
 * Returns the script for `nft -f`. Applying it again leaves a closed gate closed. Peers can connect while the gate is
 * closed, but their first bytes are dropped, and TCP resends them.
 * @param ports the ports at which clients listen for peers; if there are none, the gate blocks all TCP and UDP but DNS
 * @param until when the gate stops taking orders, milliseconds since the epoch
 * @param spared the IPv4 addresses whose packets always pass
 */
export function gateScript(ports: readonly number[], until: number, spared: readonly string[] = []): string {
  const order = (content: string): string =>
    `ip daddr ${GATE.host} udp dport ${GATE.port} udp length ${UDP_HEADER_BYTES + content.length}`
  const withPeers = (end: string): string =>
    `meta l4proto { tcp, udp } th ${ports.length > 0 ? `${end} { ${[...new Set(ports)].join(', ')} }` : 'sport != 53'}`
  const passing = ['iif lo', ...spared.map(host => `ip saddr ${host}`)]
  return `add table ${TABLE}
add set ${TABLE} closed { type ipv4_addr; flags dynamic, timeout; size 8; }
add chain ${TABLE} orders { type filter hook output priority filter; policy accept; }
add chain ${TABLE} in { type filter hook input priority filter; policy accept; }
flush chain ${TABLE} orders
flush chain ${TABLE} in
add rule ${TABLE} orders ${order(GATE.open)} delete @closed { ${ANY} }
add rule ${TABLE} orders ${order(GATE.close)} meta time < ${Math.ceil(until / 1_000)} update @closed { ${ANY} timeout ${GATE.closedForMs}ms } drop
${passing.map(match => `add rule ${TABLE} in ${match} accept`).join('\n')}
add rule ${TABLE} in tcp flags & (syn | rst) != 0 accept
add rule ${TABLE} in ${withPeers('dport')} ${ANY} @closed drop
add rule ${TABLE} in ${withPeers('sport')} ${ANY} @closed drop
`
}
