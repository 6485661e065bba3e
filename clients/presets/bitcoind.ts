// Bitcoin Core (bitcoincore.org), and forks with its options and API: full nodes on a regtest chain.
import { MAX_ROSTER } from '../../api/node-config.ts'
import { usualPorts } from '../../api/protocols.ts'
import { btcd, closedMethods } from './btcd.ts'
import type { ClientNode, Preset } from './client.ts'

const CONFIG = 'bitcoin.conf'
const REGTEST_GENESIS = '0f9188f13cb7b2c71f2a335e3a4fc328bf5beb436012afca590b1a11466e2206'
/** What it accepts for `blockmaxweight`. A byte weighs up to four units. */
const BLOCK_WEIGHT = { least: 8_000, most: 3_996_000 }
const CENTURY_SECONDS = 100 * 365 * 24 * 3_600

/** Blocks that some nodes missed. */
const CATCH_UP_MS = 30_000
/** An unanswered handshake ends after this (`peertimeout`). Established connections outlast 20 minutes of silence. */
const HANDSHAKE_MS = 60_000

export const bitcoind: Preset = {
  name: 'bitcoind',
  program: 'bitcoind',
  ports: usualPorts.bitcoind,
  endpoints: { rpc: 'http://trellis:{password}@{host}:{port.api}' },
  closedMethods,
  chainId: 'regtest',
  accounts: async () => (await import('./bitcoin-blocks.ts')).fundedAccounts('regtest'),
  peerId: btcd.peerId,
  canary: btcd.canary,
  timersMs: [HANDSHAKE_MS],
  healMs: () => CATCH_UP_MS + HANDSHAKE_MS,
  launch: node => ({
    args: ['-regtest', `-datadir=${node.home}`, `-conf=${node.home}/${CONFIG}`],
    files: { [CONFIG]: config(node) },
    genesis: REGTEST_GENESIS,
    initial: {},
    password: node.password,
  }),
}

/** Returns only what differs from the defaults. Addresses count only with the name of the chain before them. */
function config(node: ClientNode) {
  const { host, p2p, api } = node.listen
  // In namespaces, peers and forwarded requests come from its subnet.
  const own = ['127.0.0.0/8', `${host}/24`]
  return {
    listen: 1,
    'regtest.bind': `${host}:${p2p}`,
    // No peers but these; 0 is none.
    'regtest.connect': node.peers.length === 0 ? 0 : node.peers.map(peer => `${peer.host}:${peer.port}`),
    listenonion: 0,
    natpmp: 0,
    maxconnections: MAX_ROSTER,
    // Never banned: through relays all peers have the same address.
    whitelist: own,
    // The starting blocks are old, and a node with an old head relays nothing.
    maxtipage: CENTURY_SECONDS,
    blockmaxweight: Math.min(BLOCK_WEIGHT.most, Math.max(BLOCK_WEIGHT.least, 4 * node.chain.maxBlockBytes)),
    txindex: 1,
    'regtest.rpcbind': host,
    'regtest.rpcport': api,
    // Applications call from outside of its namespace, with the password.
    rpcallowip: '0.0.0.0/0',
    rpcuser: 'trellis',
    rpcpassword: node.password,
  }
}
