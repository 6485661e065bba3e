// Addresses of a testnet's nodes on this machine. On Linux all of 127.0.0.0/8 is loopback, so each testnet gets its own
// range and each node its own host, with the same ports everywhere. Limits per host and link rules then work as on a
// real network. On other systems only 127.0.0.1 exists, and every node gets free ports of it.
import { createServer, type Server } from 'node:net'
import { LocalError } from '../errors.ts'
import type { NodeAddress } from '../state/record.ts'

/** Each range 127.x.y.0/24 has the hosts .1 to .250. */
export const HOSTS_PER_RANGE = 250
const FIRST_X = 16
const LAST_X = 239
const TOTAL_RANGES = (LAST_X - FIRST_X + 1) * 256
/** The search gives up after this many ranges. */
const MAX_ATTEMPTS = 64
const portNames = ['p2p', 'websocket', 'http', 'admin'] as const
/** First port of each node. The next base is used when a program occupies one of the ports on all addresses. */
const PORT_BASES = [17_400, 18_400, 19_400, 27_400] as const
/**
 * The client ports that can move with the base. A lower port needs root, and a higher one would leave the valid range.
 * Such a port is replaced by one that counts down from `LAST_OWN_PORT`.
 */
const MOVABLE = { least: 1_024, most: 50_000 }
const LAST_OWN_PORT = 17_999
/** At most this many sockets are open while ports are probed. */
const PROBE_PARALLEL = 64

/**
 * Returns the range at which the search begins. It is a hash (FNV-1a), so that testnets of different state folders
 * seldom collide.
 */
export function firstRange(key: string): number {
  let hash = 0x811c9dc5
  for (const char of key) hash = Math.imul(hash ^ (char.codePointAt(0) ?? 0), 0x01000193)
  return (hash >>> 0) % TOTAL_RANGES
}

/** The further ports of a node by purpose, with the numbers at which people expect them. */
export type PortsOf = (node: string) => Readonly<Record<string, number>> | undefined
const none: PortsOf = () => undefined

/** Returns an address for each name, with hosts that begin in `range` and ports that begin at `portBase`. */
export function addressesIn(
  range: number,
  portBase: number,
  names: readonly string[],
  portsOf: PortsOf = none,
): Map<string, NodeAddress> {
  const moved = (port: number): number => port + portBase - PORT_BASES[0]
  const addresses = new Map<string, NodeAddress>()
  names.forEach((name, index) => {
    const block = (range + Math.floor(index / HOSTS_PER_RANGE)) % TOTAL_RANGES
    const host = `127.${FIRST_X + Math.floor(block / 256)}.${block % 256}.${(index % HOSTS_PER_RANGE) + 1}`
    let spare = LAST_OWN_PORT
    const client = mapPorts(portsOf(name), port => moved(port < MOVABLE.least || port > MOVABLE.most ? spare-- : port))
    addresses.set(name, {
      host,
      p2p: portBase,
      websocket: portBase + 1,
      http: portBase + 2,
      admin: portBase + 3,
      ...(client && { client }),
    })
  })
  return addresses
}

const mapPorts = (ports: ReturnType<PortsOf>, to: (port: number) => number): Record<string, number> | undefined =>
  ports && Object.fromEntries(Object.entries(ports).map(([purpose, port]) => [purpose, to(port)]))

/**
 * Returns an address for each name that is not among the `used` hosts and whose ports are all free.
 * @throws LocalError if it finds none.
 */
export async function planAddresses(
  names: readonly string[],
  key: string,
  used: ReadonlySet<string>,
  { platform = process.platform, portsOf = none }: { platform?: NodeJS.Platform; portsOf?: PortsOf } = {},
): Promise<Map<string, NodeAddress>> {
  if (platform !== 'linux') return freePorts(names, portsOf)
  const blocks = Math.ceil(names.length / HOSTS_PER_RANGE)
  const start = firstRange(key)
  let taken = ''
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const base = PORT_BASES[attempt % PORT_BASES.length] ?? 17_400
    const addresses = addressesIn((start + attempt * blocks) % TOTAL_RANGES, base, names, portsOf)
    if ([...addresses.values()].some(address => used.has(address.host))) continue
    const busy = await firstBusy(addresses.values())
    if (busy === undefined) return addresses
    taken = busy
  }
  throw new LocalError(
    'no-addresses',
    `no free range of loopback addresses found in ${MAX_ATTEMPTS} attempts (last conflict: ${taken || 'ranges of other testnets'})`,
    'stop the program that uses these ports, or take down testnets that are not needed',
  )
}

/** Tries to bind every port of these addresses. Returns a text about the first that fails, or undefined. */
async function firstBusy(addresses: Iterable<NodeAddress>): Promise<string | undefined> {
  const wanted = [...addresses].flatMap(({ host, client = {}, ...own }) =>
    [...portNames.map(name => own[name] as number), ...Object.values(client)].map(port => ({ host, port })),
  )
  for (let at = 0; at < wanted.length; at += PROBE_PARALLEL) {
    const results = await Promise.all(wanted.slice(at, at + PROBE_PARALLEL).map(w => bind(w.host, w.port)))
    const failed = results.find(result => typeof result === 'string')
    await Promise.all(results.map(result => (typeof result === 'string' ? undefined : close(result))))
    if (typeof failed === 'string') return failed
  }
  return undefined
}

/** Gives each name free ports of 127.0.0.1, which the system chooses. */
async function freePorts(names: readonly string[], portsOf: PortsOf): Promise<Map<string, NodeAddress>> {
  const servers: Server[] = []
  try {
    // All ports stay bound until the last is found, so that none is chosen twice.
    const addresses = new Map<string, NodeAddress>()
    for (const name of names) {
      const ports: number[] = []
      const more = portsOf(name)
      for (const _ of [...portNames, ...Object.keys(more ?? {})]) {
        const server = await bind('127.0.0.1', 0)
        if (typeof server === 'string')
          throw new LocalError('no-addresses', `no free port: ${server}`, 'free some ports')
        servers.push(server)
        ports.push((server.address() as { port: number }).port)
      }
      const [p2p = 0, websocket = 0, http = 0, admin = 0, ...others] = ports
      const client = mapPorts(more, () => others.shift() ?? 0)
      addresses.set(name, { host: '127.0.0.1', p2p, websocket, http, admin, ...(client && { client }) })
    }
    return addresses
  } finally {
    await Promise.all(servers.map(close))
  }
}

/** Resolves with a listening server, or with the error as text. */
function bind(host: string, port: number): Promise<Server | string> {
  return new Promise(resolve => {
    const server = createServer()
    server.once('error', (error: NodeJS.ErrnoException) => resolve(`${host}:${port} (${error.code})`))
    server.listen({ host, port, exclusive: true }, () => resolve(server))
  })
}

const close = (server: Server): Promise<void> => new Promise(resolve => server.close(() => resolve()))
