// The preset for geth (github.com/ethereum/go-ethereum), an execution client of Ethereum. geth does not choose a chain
// itself: a built-in node of Trellis is its consensus layer (clients/ethereum/execution/).

import { bytesToHex } from '@noble/hashes/utils.js'
import { MAX_ROSTER } from '../../../api/configs/node-config.ts'
import type { ClientNode, GoPreset } from '../../presets/client.ts'
import { enodeId, nodeKey } from '../../presets/secp256k1.ts'
import { gethExecution, gethPorts } from '../spec.ts'
import { BLOCK_GAS_LIMIT, CHAIN_ID, developerAccounts, ethereumGenesis } from './ethereum.ts'

/** After a fault, nodes get this time to fetch the blocks that they missed. */
const CATCH_UP_MS = 30_000
/** geth drops a silent peer after this time (p2p/peer.go). */
const SILENT_MS = 30_000
/** geth waits at least this time before it dials the same peer again (p2p/dial.go). */
const REDIAL_MS = 35_000

/** Returns the settings for an option of the store. `geth init` must know it too, and gets only the environment. */
const storeWith = (option: string, value: string, ...more: string[]) => ({
  client: { env: { [`GETH_${option.replace('.', '_').toUpperCase()}`]: value }, args: [`--${option}`, value, ...more] },
})

const VERSION = 'v1.17.11'

/**
 * These only read the chain. Many others of `debug` write profiles and traces to a path of the caller's choice, and
 * `traceBlockFromFile` reads any file. Source: eth/api_debug.go, eth/tracers/api.go and internal/ of geth.
 */
const readingDebugMethods = [
  'traceTransaction',
  'traceCall*',
  'traceBlock',
  'traceBlockBy*',
  'traceBadBlock',
  'intermediateRoots',
  // `traceChain` is a subscription.
  'subscribe',
  'unsubscribe',
  'getRaw*',
  'getBadBlocks',
  'getModifiedAccountsBy*',
  'getAccessibleState',
  'getTrieFlushInterval',
  'accountRange',
  'storageRangeAt',
  'dumpBlock',
  'printBlock',
  'preimage',
  'executionWitness*',
  'dbGet',
  'dbAncient',
  'dbAncients',
  'chaindbProperty',
  'memStats',
  'gcStats',
  'stacks',
].map(name => `debug_${name}`)

/** The rest of `admin` exports and imports files, or opens further ports. */
const peerMethods = [
  'nodeInfo',
  'datadir',
  'peers',
  'subscribe',
  'unsubscribe',
  'addPeer',
  'removePeer',
  'addTrustedPeer',
  'removeTrustedPeer',
].map(name => `admin_${name}`)

export const geth: GoPreset<'websocket' | 'engine' | 'metrics'> = {
  name: 'geth',
  program: 'geth',
  module: { path: 'github.com/ethereum/go-ethereum/cmd/geth', version: VERSION, takes: '4 minutes' },
  oldest: gethExecution.oldest,
  promises: () => ({
    // The bug is listed for all versions, because a node reports the version of Trellis' built-in node and not of geth.
    knownBugs: [
      {
        symptom: 'found-above-head-after-crash',
        versions: ['*'],
        issue: 'https://github.com/ethereum/go-ethereum/issues/19842',
      },
    ],
  }),
  image: `ethereum/client-go:${VERSION}`,
  ports: gethPorts,
  // The engine port is left out, because its caller chooses the chain.
  endpoints: {
    rpc: 'http://{host}:{port.api}',
    websocket: 'ws://{host}:{port.websocket}',
    metrics: 'http://{host}:{port.metrics}/debug/metrics/prometheus',
  },
  // The consensus node needs `testing`, which can also commit blocks, and `debug` to trace a refused block. The other
  // namespaces are served only if the file's arguments ask for them.
  closedMethods: ['debug_*', 'admin_*', 'testing_*'],
  openMethods: [...readingDebugMethods, ...peerMethods],
  closedInPods: [...peerMethods, 'miner_*', 'engine_*', 'personal_*'],
  takesPeerHost: true,
  chainId: String(CHAIN_ID),
  accounts: async () => developerAccounts(),
  peerId: enodeId,
  peersOverUdp: (_, hasSeeds) => hasSeeds,
  variations: {
    size: true,
    weights: true,
    load: true,
    lateNode: true,
    state: {
      share: '40%',
      nodes: 'some',
      oneOf: {
        hash: storeWith('state.scheme', 'hash'),
        'hash archive': storeWith('state.scheme', 'hash', '--gcmode', 'archive'),
        'path archive': storeWith('state.scheme', 'path', '--gcmode', 'archive'),
      },
    },
    store: { share: '25%', nodes: 'some', oneOf: { leveldb: storeWith('db.engine', 'leveldb') } },
    // Without a write buffer, each state that is 128 blocks old goes to the disk.
    cache: { oneOf: { small: { client: { args: ['--cache', '16', '--cache.gc', '0'] } } } },
    periods: { share: '30%', oneOf: { short: { chain: { periods: 'short' } } } },
    sync: { share: '80%', nodes: 'late', oneOf: { snapshot: { sync: 'snapshot' } } },
  },
  timersMs: [SILENT_MS, SILENT_MS + REDIAL_MS],
  healMs: cutMs => CATCH_UP_MS + (cutMs < SILENT_MS ? 0 : REDIAL_MS),
  launch: node => {
    const { host, api, websocket, engine, metrics } = node.listen
    return {
      args: [
        '--config',
        `${node.home}/config.toml`,
        '--datadir',
        `${node.home}/data`,
        // In snap sync, which is its default, geth executes no block after the first, so a new chain could not begin
        // (ADR 25).
        ...(node.startsFromSnapshot ? [] : ['--syncmode', 'full']),
        '--networkid',
        `${CHAIN_ID}`,
        '--ipcdisable',
        ...discoveryArgs(node),
        '--nodekeyhex',
        bytesToHex(nodeKey(node.keys.network.publicKey)),
        '--http',
        '--http.addr',
        host,
        '--http.port',
        `${api}`,
        '--http.api',
        'eth,net,web3,txpool,testing,debug',
        '--ws',
        '--ws.addr',
        host,
        '--ws.port',
        `${websocket}`,
        '--ws.api',
        'eth,net,web3,txpool',
        '--metrics',
        '--metrics.addr',
        host,
        '--metrics.port',
        `${metrics}`,
        '--authrpc.addr',
        host,
        '--authrpc.port',
        `${engine}`,
        '--miner.gaslimit',
        `${BLOCK_GAS_LIMIT}`,
      ],
      files: { 'config.toml': config(node), 'genesis.json': ethereumGenesis(node.chain) },
      genesis: 'genesis.json',
      initial: {},
      prepare: [['--datadir', `${node.home}/data`, 'init', `${node.home}/genesis.json`]],
    }
  },
}

const enodeOf = ({ peerId, host, port }: ClientNode['peers'][number]): string => `enode://${peerId}@${host}:${port}`

/** Returns the arguments for discovery. With seeds, geth knows only those, and finds its peers over UDP. */
function discoveryArgs({ name, discovery, peers, listen, peerHost }: ClientNode): string[] {
  if (!discovery) return ['--nodiscover', '--nat', 'none']
  // Nobody knows the address of a seed in a new pod, so that seed must find the other nodes itself.
  const knowsAll = peerHost !== undefined && discovery.seeds.includes(name)
  const seeds = peers.filter(peer => knowsAll || discovery.seeds.includes(peer.name))
  return [
    '--bootnodes',
    seeds.map(enodeOf).join(','),
    '--discovery.dns',
    '',
    '--nat',
    `extip:${peerHost ?? listen.host}`,
  ]
}

const config = ({ listen: { host, p2p }, peerHost = host, peers, discovery }: ClientNode) => ({
  Node: {
    P2P: {
      ListenAddr: `${peerHost}:${p2p}`,
      MaxPeers: MAX_ROSTER,
      StaticNodes: discovery ? [] : peers.map(enodeOf),
    },
  },
})
