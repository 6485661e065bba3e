// The preset for CometBFT (github.com/cometbft/cometbft). It runs validators, full nodes and seeds with the built-in
// key-value application.

import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js'
import { MAX_ROSTER } from '../../../api/configs/node-config.ts'
import { isOlder } from '../../../foundation/text/versions.ts'
import type { ClientNode, Fields, GoPreset, KeyPair } from '../../presets/client.ts'
import { cometbftPorts, commitTimeoutMs, E2E_SNAPSHOT_INTERVAL, runsKvstore, USUAL_EVIDENCE_FIELDS } from '../spec.ts'

/** Identities are the first 20 bytes of the hash of a public key. */
const ID_BYTES = 20
/**
 * A node accepts this many calls in one batch. With CometBFT's default of 10, most of the workload's CPU time goes to
 * HTTP.
 */
export const CALLS_PER_REQUEST = 256

/** After a fault, nodes get this time to exchange votes and to fetch the blocks that they missed. */
const CATCH_UP_MS = 30_000
/** CometBFT pings each peer at this interval (p2p/conn). */
const PING_MS = 60_000
/** A peer is dropped when it has not answered a ping for this time (p2p/conn). */
const SILENT_MS = 45_000
/**
 * CometBFT first redials a lost peer this many times, at a fixed interval. Each dial may also take 3 s of jitter and a
 * handshake timeout of 20 s (p2p/switch).
 */
const QUICK_DIALS = 20
const DIALS_APART_MS = 5_000
const DIAL_MS = DIALS_APART_MS + 3_000 + 20_000
/** Discovered peers are dialled in rounds of 30 s, by a seed at most every two minutes (p2p/pex). */
const CRAWL_MS = 150_000

/**
 * Returns the longest wait between two dials after CometBFT has backed off for `ms`. It waits 3 s, then 9 s, 27 s and
 * so on.
 */
function backoff(ms: number): number {
  let wait = 3_000
  let elapsed = 3_000
  while (elapsed < ms) {
    wait *= 3
    elapsed += wait
  }
  return ms > 0 ? wait : 0
}

/** From v0.40 on, this setting replaces CometBFT's own transport by QUIC. */
interface Libp2pSwitch {
  readonly p2p?: { readonly libp2p?: { readonly enabled?: unknown } }
}

/** Without this file a validator could sign a second block of a height. */
const LAST_SIGNATURE = 'data/priv_validator_state.json'

/** These arguments select the variant of kvstore that keeps its state on disk. */
const STORED = ['--proxy_app', 'persistent_kvstore']
/** With these timeouts, a proposal still arrives in time if its validator is one block's votes behind the others. */
const SHORT_TIMEOUTS = {
  timeout_propose: '750ms',
  timeout_propose_delta: '50ms',
  timeout_prevote: '100ms',
  timeout_prevote_delta: '50ms',
  timeout_precommit: '100ms',
  timeout_precommit_delta: '50ms',
}

/** Returns whether the settings give `proxy_app` a value other than the built-in kvstore or e2e. */
const namesOtherApplication = (settings: object): boolean =>
  /proxy[_-]app(?!\W+((persistent_)?kvstore|e2e)\b)/.test(JSON.stringify(settings))

const VERSION = 'v0.38.26'

export const cometbft: GoPreset<'metrics'> = {
  name: 'cometbft',
  api: 'cometbft',
  hasOtherApplication: settings =>
    Boolean(settings.command ?? settings.exec?.command ?? settings.exec?.processes) && namesOtherApplication(settings),
  // The built-in applications punish only double signing.
  keepsAbsentValidators: settings => !settings.command && !settings.exec && !namesOtherApplication(settings),
  // A transaction that changes the set names a validator by its key. A setup makes keys that Trellis does not know.
  validatorChanges: (settings, hasStateSync) =>
    runsKvstore(settings, hasStateSync) && !settings.exec?.setup && !isOlder(settings.version, 'v0.38.0')
      ? { join: 'another', leave: 'another', weight: 'another' }
      : {},
  program: 'cometbft',
  module: { path: 'github.com/cometbft/cometbft/cmd/cometbft', version: VERSION, takes: '1 minute' },
  image: `cometbft/cometbft:${VERSION}`,
  ports: cometbftPorts,
  peer: '{id}@{host}:{port}',
  endpoints: {
    rpc: 'http://{host}:{port.api}',
    websocket: 'ws://{host}:{port.api}/websocket',
    metrics: 'http://{host}:{port.metrics}/metrics',
  },
  peerId: publicKey => bytesToHex(sha256(hexToBytes(publicKey)).subarray(0, ID_BYTES)),
  timersMs: [SILENT_MS, PING_MS + SILENT_MS],
  variations: {
    size: true,
    weights: true,
    load: true,
    lateNode: true,
    application: {
      share: '75%',
      oneOf: {
        stored: { client: { args: STORED } },
        // Releases before v0.38 ignore this.
        'stored, with vote extensions': {
          client: {
            args: STORED,
            files: { 'config/genesis.json': { consensus_params: { abci: { vote_extensions_enable_height: '1' } } } },
          },
        },
      },
    },
    // A height then takes many rounds under a slow fault, so that validators lock on blocks and unlock again.
    timeouts: {
      share: '35%',
      oneOf: { short: { client: { files: { 'config/config.toml': { consensus: SHORT_TIMEOUTS } } } } },
    },
    recheck: {
      share: '20%',
      nodes: 'some',
      oneOf: { off: { client: { files: { 'config/config.toml': { mempool: { recheck: false } } } } } },
    },
    periods: { share: '25%', oneOf: { short: { chain: { periods: 'short' } } } },
    // State sync needs the application e2e, so only the runs without the variation `application` can have it.
    sync: { share: '80%', oneOf: { snapshot: { sync: 'snapshot' } } },
  },
  healMs: (cutMs, network) =>
    CATCH_UP_MS +
    (network?.hasSeeds ? CRAWL_MS : 0) +
    (cutMs < SILENT_MS ? 0 : DIAL_MS + backoff(cutMs - SILENT_MS - QUICK_DIALS * DIALS_APART_MS)),
  peersOverUdp: ({ files }) => {
    const config = files['config/config.toml']
    return typeof config === 'object' && (config as Libp2pSwitch).p2p?.libp2p?.enabled === true
  },
  promises: ({ args, files }) => {
    const config = files['config/config.toml'] ?? ''
    const settings = [...args, typeof config === 'string' ? config : JSON.stringify(config)].join(' ')
    return /create_empty_blocks"?\s*[=:]\s*false/.test(settings) ? { emptyBlocks: false } : {}
  },
  launch: node => ({
    args: [isOlder(node.version, 'v0.34.1') ? 'node' : 'start', '--home', node.home],
    // Images set these variables, which override `--home` (findings/cometbft-ignores-its-home-flag.sh).
    env: { CMTHOME: '', TMHOME: '' },
    files: {
      'config/config.toml': config(node),
      'config/genesis.json': genesis(node),
      'config/node_key.json': { priv_key: privateKey(node.keys.network) },
      ...(node.keys.validator && { 'config/priv_validator_key.json': validatorKey(node.keys.validator) }),
    },
    genesis: 'config/genesis.json',
    initial: { ...(node.keys.validator && { [LAST_SIGNATURE]: { height: '0' } }) },
    keep: [LAST_SIGNATURE],
  }),
}

/** Returns only what differs from CometBFT's defaults. */
const config = ({
  name,
  listen: { host, p2p, api, metrics },
  peers,
  discovery,
  chain,
  firstSnapshotHeight,
}: ClientNode<'metrics'>) => ({
  moniker: name,
  // Of the built-in applications, only e2e, which CometBFT has for its end-to-end tests, takes snapshots.
  proxy_app: firstSnapshotHeight ? 'e2e' : 'kvstore',
  // CometBFT allows no shorter time. The sidecar adds the other settings when a node starts without data.
  ...(firstSnapshotHeight && { statesync: { discovery_time: '5s' } }),
  rpc: { laddr: `tcp://${host}:${api}`, max_request_batch_size: CALLS_PER_REQUEST },
  p2p: {
    laddr: `tcp://${host}:${p2p}`,
    ...peering({ name, peers }, discovery),
    ...libp2pPeering(peers),
    addr_book_strict: false,
    allow_duplicate_ip: true,
    // Persistent peers count towards this limit too.
    max_num_inbound_peers: MAX_ROSTER,
  },
  instrumentation: { prometheus: true, prometheus_listen_addr: `${host}:${metrics}` },
  consensus: { timeout_commit: `${commitTimeoutMs(chain.blockIntervalMs)}ms` },
})

/**
 * Returns the settings for peers. With discovery, a seed stays connected to all nodes, so that it follows the chain,
 * and the other nodes know only the seeds.
 */
function peering({ name, peers }: Pick<ClientNode, 'name' | 'peers'>, discovery: ClientNode['discovery']): Fields {
  if (!discovery) return { persistent_peers: addressesOf(peers), pex: false }
  const { seeds, announce: external_address } = discovery
  if (seeds.includes(name)) return { external_address, seed_mode: true, persistent_peers: addressesOf(peers) }
  return { external_address, seeds: addressesOf(peers.filter(peer => seeds.includes(peer.name))) }
}

function libp2pPeering(peers: ClientNode['peers']): Fields {
  const known = peers.flatMap(({ libp2pId: id, host, port }) =>
    id ? [{ id, host: `${host}:${port}`, persistent: true }] : [],
  )
  return known.length > 0 ? { libp2p: { bootstrap_peers: known } } : {}
}

const addressesOf = (peers: ClientNode['peers']): string =>
  peers.map(({ peerId, host, port }) => `${peerId}@${host}:${port}`).join(',')

const genesis = ({ chain, firstSnapshotHeight }: ClientNode) => ({
  genesis_time: new Date(chain.genesisTime).toISOString(),
  chain_id: chain.id,
  validators: chain.validators.map(({ name, publicKey, weight }) => ({
    name,
    pub_key: publicKeyOf(publicKey),
    power: String(weight),
  })),
  app_hash: '',
  consensus_params: {
    // v0.34 demands `time_iota_ms`. Each release ignores the fields that it does not know.
    block: { max_bytes: String(chain.maxBlockBytes), max_gas: '-1', time_iota_ms: '1' },
    // These are the client's defaults, except that evidence must fit into a block.
    evidence: {
      ...USUAL_EVIDENCE_FIELDS,
      max_bytes: String(Math.min(chain.maxBlockBytes, 1_048_576)),
    },
    validator: { pub_key_types: ['ed25519'] },
    // A state sync compares this number with the version of the application.
    version: { app: firstSnapshotHeight === E2E_SNAPSHOT_INTERVAL ? '1' : '0' },
    abci: { vote_extensions_enable_height: '0' },
  },
})

const base64 = (hex: string): string => hexToBytes(hex).toBase64()
const publicKeyOf = (publicKey: string) => ({ type: 'tendermint/PubKeyEd25519', value: base64(publicKey) })
const privateKey = ({ seed, publicKey }: KeyPair) => ({
  type: 'tendermint/PrivKeyEd25519',
  value: base64(seed + publicKey),
})
const validatorKey = (key: KeyPair) => ({
  address: cometbft.peerId(key.publicKey).toUpperCase(),
  pub_key: publicKeyOf(key.publicKey),
  priv_key: privateKey(key),
})

/** CometBFT continues the numbers of Tendermint Core from v0.34.27 on, and left out v0.35 and v0.36. */
const isTendermint = (version: string): boolean =>
  isOlder(version, version.startsWith('v0.34.') ? 'v0.34.27' : 'v0.37.0')

/** Returns the Go module that has this release. */
export const cometbftModule = (version: string): GoPreset['module'] =>
  isTendermint(version)
    ? { ...cometbft.module, path: 'github.com/tendermint/tendermint/cmd/tendermint' }
    : cometbft.module
