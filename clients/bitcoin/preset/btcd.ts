// The preset for btcd (github.com/btcsuite/btcd), which runs full nodes of Bitcoin. It uses a simnet chain, because on
// regtest btcd forgets its chain at every start.

import { MAX_ROSTER } from '../../../api/configs/node-config.ts'
import { isOlder } from '../../../foundation/text/versions.ts'
import type { ClientNode, Fields, GoPreset } from '../../presets/client.ts'
import { btcdPorts } from '../spec.ts'
import { SIMNET_GENESIS } from './simnet.ts'

const CONFIG = 'btcd.conf'
/** btcd accepts this range for `blockmaxsize`. */
const BLOCK_BYTES = { least: 1_000, most: 999_000 }

/** After a fault, nodes get this time to fetch the blocks that they missed. */
const CATCH_UP_MS = 30_000
/**
 * btcd drops a peer that owes an answer after this time, and ends an unanswered handshake after the same time
 * (peer/peer.go).
 */
const STALL_MS = 30_000
/** btcd dials again after one step, then after two, three and so on, up to the longest wait (connmgr). */
const REDIAL = { stepMs: 5_000, longestMs: 300_000 }

/** Returns the longest wait until the next dial has ended, once dials have failed for `ms`. */
function backoff(ms: number): number {
  let wait = 0
  let elapsed = 0
  for (let tries = 1; elapsed < ms; tries++) {
    wait = STALL_MS + Math.min(tries * REDIAL.stepMs, REDIAL.longestMs)
    elapsed += wait
  }
  return wait
}

/** These methods write or read files. btcd itself has none of them, but programs that are derived from it may. */
const closedMethods = [
  'dumptxoutset',
  'loadtxoutset',
  'savemempool',
  'importmempool',
  'exportasmap',
  'dumpwallet',
  'backupwallet',
  'importwallet',
  'restorewallet',
  'exportwatchonlywallet',
]
/** These methods stop a node, or change its peers, its clock or its choice of blocks. */
const closedInPods = [
  'stop',
  'debuglevel',
  'logging',
  'setmocktime',
  'mockscheduler',
  'echoipc',
  'node',
  'addnode',
  'disconnectnode',
  'addconnection',
  'addpeeraddress',
  'sendmsgtopeer',
  'setban',
  'clearbanned',
  'setnetworkactive',
  'generate*',
  'setgenerate',
  'submitblock',
  'submitheader',
  'prioritisetransaction',
  'invalidateblock',
  'reconsiderblock',
  'preciousblock',
  'pruneblockchain',
]
const tls = { certificate: 'rpc.cert', key: 'rpc.key' }

const inConfig = (fields: Fields) => ({ client: { files: { [CONFIG]: fields } } })

export const btcd: GoPreset = {
  name: 'btcd',
  api: 'btcd',
  isTriggered: true,
  program: 'btcd',
  promises: () => ({
    // The report is in utreexod, which is derived from btcd. findings/btcd-keeps-synced-transactions-in-its-mempool.sh
    // shows the bug in btcd itself.
    knownBugs: [
      { symptom: 'confirmed-in-mempool', versions: ['v0.26'], issue: 'https://github.com/utreexo/utreexod/pull/405' },
    ],
  }),
  module: { path: 'github.com/btcsuite/btcd', version: 'v0.26.2', takes: '1 minute' },
  ports: btcdPorts,
  starter: { blockInterval: '2s' },
  endpoints: {
    rpc: 'https://trellis:{password}@{host}:{port.api}',
    websocket: 'wss://trellis:{password}@{host}:{port.api}/ws',
  },
  closedMethods,
  closedInPods,
  chainId: 'simnet',
  accounts: async () => (await import('./blocks.ts')).fundedAccounts('simnet'),
  // Bitcoin's nodes have no identities: the sidecars know which connection leads where.
  peerId: publicKey => publicKey,
  variations: {
    size: true,
    weights: true,
    load: true,
    lateNode: true,
    // Without a cache, btcd writes the unspent outputs after each block.
    cache: { nodes: 'some', since: 'v0.24.0', oneOf: { none: inConfig({ utxocachemaxsize: 0 }) } },
    indexes: {
      nodes: 'some',
      oneOf: { addresses: inConfig({ addrindex: 1 }), 'no filters': inConfig({ nocfilters: 1 }) },
    },
  },
  timersMs: [STALL_MS],
  healMs: cutMs => CATCH_UP_MS + backoff(cutMs - STALL_MS),
  launch: node => ({
    args: [`--configfile=${node.home}/${CONFIG}`],
    files: { [CONFIG]: config(node) },
    genesis: SIMNET_GENESIS,
    initial: {},
    // A wipe keeps the certificate, because applications may have read it.
    keep: Object.values(tls),
    password: node.password,
    tls,
  }),
}

/** Returns only what differs from btcd's defaults. */
const config = ({ home, listen: { host, p2p, api }, peers, chain, password, version }: ClientNode) => ({
  simnet: 1,
  datadir: `${home}/data`,
  logdir: `${home}/logs`,
  listen: `${host}:${p2p}`,
  // With `connect`, btcd dials no other peers than these.
  connect: peers.map(peer => `${peer.host}:${peer.port}`),
  nodnsseed: 1,
  maxpeers: MAX_ROSTER,
  // These addresses are never banned, because all peers share one address when they connect through relays. In network
  // namespaces, the peers are in the node's subnet.
  whitelist: ['127.0.0.0/8', `${host}/24`],
  // By default, btcd waits 10 s before it passes on transactions.
  trickleinterval: '100ms',
  blockmaxsize: Math.min(BLOCK_BYTES.most, Math.max(BLOCK_BYTES.least, chain.maxBlockBytes)),
  txindex: 1,
  // btcd reserves the whole cache at its start, and the default is 250 MiB.
  ...(!isOlder(version, 'v0.24.0') && { utxocachemaxsize: 16 }),
  rpclisten: `${host}:${api}`,
  rpcuser: 'trellis',
  rpcpass: password,
  rpccert: `${home}/${tls.certificate}`,
  rpckey: `${home}/${tls.key}`,
})

/** Any client whose chain begins with Trellis' starting blocks gets this chain id and these accounts. */
export const regtestCoins = {
  chainId: 'regtest',
  accounts: async () => (await import('./blocks.ts')).fundedAccounts('regtest'),
}
