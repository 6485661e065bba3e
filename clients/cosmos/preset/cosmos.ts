// The preset for any application of the Cosmos SDK. It is CometBFT's preset, with a genesis that the application makes
// (clients/cosmos/setup/recipe.ts).

import { sha256 } from '@noble/hashes/sha2.js'
import { utf8ToBytes } from '@noble/hashes/utils.js'
import type { Variations } from '../../../api/experiment/variations.ts'
import { mergeLayers } from '../../../api/testnet/config-layers.ts'
import { required } from '../../../foundation/required.ts'
import { cometbft } from '../../cometbft/preset/cometbft.ts'
import type { ClientNode, Fields, GoPreset } from '../../presets/client.ts'
import type { CosmosSettings } from '../spec.ts'
import { cosmosPorts, parameterIn, toleratedDowntimeFor, USUAL_SNAPSHOT_INTERVAL } from '../spec.ts'

type Port = 'metrics' | 'grpc' | 'rest' | 'evm-rpc' | 'evm-websocket'

/** The input of the setup. */
export interface CosmosSetup extends Pick<ClientNode['chain'], 'validators' | 'loadKeys' | 'maxBlockBytes'> {
  readonly chainId: string
  /** The time of the genesis, in milliseconds since the epoch. */
  readonly time: number
  readonly settings: Omit<CosmosSettings, 'genesisFile'>
  /**
   * True if the chain begins from an exported state. The file's path is left out, because the hash of this input
   * identifies the chain, and moving the file must not change it.
   */
  readonly isExport?: true
}

/** Transfers are sent in batches of this size, because an HTTP request costs both ends more than the calls in it. */
export const TRANSFERS_PER_REQUEST = 64
/**
 * The file in which CometBFT stores what the validator signed last, so that it never signs two blocks of a height. It
 * is moved out of `data`, because operators replace that folder as a whole.
 */
const LAST_SIGNATURE = 'config/priv_validator_state.json'
/**
 * A node keeps its ten newest snapshots, because a peer that has chosen one may be cut off for a while before it gets
 * the chunks.
 */
const SNAPSHOTS = { 'snapshot-interval': USUAL_SNAPSHOT_INTERVAL, 'snapshot-keep-recent': 10 }

const inAppToml = (fields: Fields) => ({ client: { files: { 'config/app.toml': fields } } })
const EVIDENCE = { evidence: { max_age_num_blocks: '30' } }

/** These are the settings for state sync and pruning that a search may vary. */
const stateVariations: Variations = {
  sync: { share: '40%', oneOf: { snapshot: { sync: 'snapshot' } } },
  // These values equal `pruning: everything`, which the SDK refuses when snapshots are on.
  statePruning: {
    oneOf: { tight: inAppToml({ pruning: 'custom', 'pruning-keep-recent': '2', 'pruning-interval': '10' }) },
  },
  // The SDK keeps every block for which evidence is still valid, so `blockPruning` needs a short age of evidence. The
  // parameters are written to both places that they have had, before and since SDK 0.50.
  evidenceAge: {
    share: '80%',
    oneOf: {
      short: {
        client: { files: { 'config/genesis.json': { consensus: { params: EVIDENCE }, consensus_params: EVIDENCE } } },
      },
    },
  },
  blockPruning: {
    nodes: 'some',
    oneOf: { tight: inAppToml({ 'min-retain-blocks': 30, 'state-sync': { 'snapshot-keep-recent': 2 } }) },
  },
}

// Three parts of CometBFT's preset are left out. `hasOtherApplication` does not apply, because the workload can send
// bank transfers to any application of the SDK. CometBFT's `image` contains no application of the SDK. And
// `keepsAbsentValidators` does not hold, because the SDK jails validators that are absent.
const { hasOtherApplication: _, image: __, keepsAbsentValidators: ___, ...consensus } = cometbft

export const cosmos: GoPreset<Port> = {
  ...consensus,
  name: 'cosmos',
  api: 'cosmos',
  hasSetup: true,
  validatorChanges: () => ({ join: 'another', leave: 'another', weight: 'another', unjail: 'another' }),
  program: 'exampled',
  // The version is that of the SDK and the start of the sources' hash, which a test checks.
  module: { path: './examples/cosmos/exampled', version: 'v0.55.0-a2fa5433', takes: '5 minutes' },
  ports: cosmosPorts,
  starter: { command: 'mychaind' },
  endpoints: {
    ...cometbft.endpoints,
    grpc: 'http://{host}:{port.grpc}',
    rest: 'http://{host}:{port.rest}',
    'evm-rpc': 'http://{host}:{port.evm-rpc}',
    'evm-websocket': 'ws://{host}:{port.evm-websocket}',
  },
  promises(client, chain) {
    const share = Number(parameterIn({ chain, client }, 'slashing', 'min_signed_per_window'))
    const toleratedDowntime = toleratedDowntimeFor(share)
    return toleratedDowntime ? { toleratedDowntime } : {}
  },
  portConditions: { 'evm-rpc': 'evmDenom', 'evm-websocket': 'evmDenom' },
  async accounts({ prefix, evmDenom }) {
    if (!prefix) return []
    const { evmAccounts, userAccounts } = await import('./accounts.ts')
    return evmDenom ? await evmAccounts(prefix) : userAccounts(prefix)
  },
  variations: {
    size: true,
    weights: true,
    load: true,
    lateNode: true,
    // Nodes that differ in these caches must still compute the same state.
    cache: {
      nodes: 'some',
      oneOf: {
        small: inAppToml({ 'iavl-cache-size': 100, 'inter-block-cache': false }),
        'no fast nodes': inAppToml({ 'iavl-disable-fastnode': true }),
      },
    },
    periods: { share: '35%', oneOf: { short: { chain: { periods: 'short' } } } },
    ...stateVariations,
  },
  launch(node) {
    const input = setupInput(node.chain)
    const { 'config/genesis.json': _, ...files } = cometbft.launch(node).files
    const settings = settingsOf(node, input.chainId, required(files['config/config.toml'], "CometBFT's config.toml"))
    return {
      args: ['start', '--home', node.home],
      files: { ...files, ...settings },
      setup: { name: 'cosmos', input, changes: Object.keys(settings), file: node.chain.cosmos?.genesisFile },
      // The hash leaves out the validators' names, which change when a testnet is scaled.
      genesis: hashOf({ ...input, validators: input.validators.map(each => ({ ...each, name: '' })) }),
      initial: { ...(node.keys.validator && { [LAST_SIGNATURE]: { height: '0', round: 0, step: 0 } }) },
      keep: [LAST_SIGNATURE],
    }
  },
}

/** Returns the part of a chain's settings from which the setup makes the genesis. */
function setupInput({
  id,
  genesisTime,
  validators,
  loadKeys,
  maxBlockBytes,
  cosmos,
}: ClientNode['chain']): CosmosSetup {
  const { genesisFile, ...settings } = cosmos ?? {}
  const chainId = String(settings.genesis?.chain_id ?? id)
  return {
    chainId,
    time: genesisTime,
    validators,
    loadKeys,
    maxBlockBytes,
    settings,
    ...(genesisFile && { isExport: true }),
  }
}

const hashOf = (value: unknown): string => sha256(utf8ToBytes(JSON.stringify(value))).toHex()

/** Returns the settings that differ from the files that the program's `init` writes. */
function settingsOf(
  { listen, outerHost, firstSnapshotHeight }: ClientNode<Port>,
  chainId: string,
  { proxy_app: _, ...config }: Fields,
) {
  const { host, api, grpc, rest } = listen
  // The REST server of SDK 0.47 looks for gRPC on 127.0.0.1. A node with a namespace of its own can have that
  // address too.
  const grpcHost = outerHost === undefined ? host : '0.0.0.0'
  const own = {
    priv_validator_state_file: LAST_SIGNATURE,
    // The defaults of pprof and gRPC-web are ports on localhost, which only one node can have.
    rpc: { pprof_laddr: '', max_request_batch_size: TRANSFERS_PER_REQUEST },
    // A program may turn the index and the results off to save space, but only they tell whether a transfer succeeded.
    tx_index: { indexer: 'kv' },
    storage: { discard_abci_responses: false },
  }
  return {
    // A program's default seeds may be those of its public network, so the list is cleared.
    'config/config.toml': mergeLayers({ p2p: { seeds: '' } }, config, own),
    'config/app.toml': {
      log_no_color: true,
      api: { enable: true, address: `tcp://${host}:${rest}` },
      grpc: { enable: true, address: `${grpcHost}:${grpc}` },
      'grpc-web': { enable: false },
      // The setup turns this server on if the program has an EVM. Any other program ignores the section.
      'json-rpc': { address: `${host}:${listen['evm-rpc']}`, 'ws-address': `${host}:${listen['evm-websocket']}` },
      ...(firstSnapshotHeight && { 'state-sync': SNAPSHOTS }),
    },
    // With `--home` of a node, the commands of most programs need no other flags.
    'config/client.toml': { 'chain-id': chainId, 'keyring-backend': 'test', node: `tcp://${outerHost ?? host}:${api}` },
  }
}
