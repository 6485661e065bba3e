// Lists the requests by which `trellis init` recognizes an API. None of them changes anything.
import type { StandardApi } from '../../api/client/client-api.ts'
import type { ValueRequest } from '../../api/client/user-request.ts'

export interface ApiProbe {
  readonly title: string
  /** The nodes are read through this standard API, or else as `preset` says. */
  readonly standard?: StandardApi
  readonly preset?: string
  /** The first request must give a value. The values together make the `ProbedNode`. */
  readonly requests: readonly [ValueRequest, ...ValueRequest[]]
  /**
   * At these ports, a refusal for lack of credentials suggests this API. They are also tried in a pod that
   * declares none.
   */
  readonly usualPorts: readonly number[]
  /** Whether the chain makes a block only when it gets a transaction. */
  readonly waitsForTransactions?: true
  /** Fields that the Testnet needs whatever the nodes answer, by their paths below `spec.chain`. */
  readonly settings?: Readonly<Record<string, { readonly value: unknown; readonly why: string }>>
}

/**
 * The probes are in the order of their precedence. If a node has both a consensus client and an execution client, the
 * former counts, because blocks travel between consensus clients.
 */
export const apiProbes: readonly ApiProbe[] = [
  {
    title: 'CometBFT',
    standard: 'cometbft',
    usualPorts: [26_657],
    requests: [
      {
        rpc: 'status',
        params: {},
        value: `node_info.{ 'id': id, 'network': network, 'weight': $string($$.validator_info.voting_power ?? 0) }`,
      },
    ],
  },
  {
    title: 'a beacon node',
    standard: 'beacon',
    usualPorts: [3_500, 5_052, 9_596],
    settings: {
      'promises.acceptGaps': { value: ['validators'], why: 'a beacon node does not say which validators use it' },
    },
    requests: [
      {
        get: '/eth/v1/config/spec',
        value: `data[SLOTS_PER_EPOCH].{ 'network': DEPOSIT_CHAIN_ID, 'settings': {
          'blockInterval': SLOT_DURATION_MS ? SLOT_DURATION_MS & 'ms' : SECONDS_PER_SLOT & 's',
          'finality.checkpointInterval': $number(SLOTS_PER_EPOCH) } }`,
      },
      { get: '/eth/v1/node/identity', value: `{ 'id': data.peer_id }` },
    ],
  },
  {
    title: 'Ethereum',
    standard: 'ethereum',
    usualPorts: [8_545],
    requests: [
      { rpc: 'eth_getBlockByNumber', params: ['0x0', false], value: `hash.{ 'network': $ }` },
      { rpc: 'admin_nodeInfo', params: [], value: `{ 'id': id }` },
    ],
  },
  {
    title: 'Bitcoin',
    standard: 'bitcoin',
    requests: [{ rpc: 'getblockchaininfo', params: [], value: `bestblockhash.{ 'network': $$.chain }` }],
    usualPorts: [8_332, 18_332, 18_443, 18_556, 19_443, 38_332],
    settings: { 'promises.healsWithin': { value: '90s', why: 'it dials a peer of -addnode once a minute' } },
  },
  {
    title: 'etcd',
    preset: 'etcd',
    usualPorts: [2_379],
    waitsForTransactions: true,
    requests: [
      {
        post: '/v3/maintenance/status',
        body: {},
        value: `header[member_id].{ 'id': member_id, 'network': cluster_id, 'weight': $$.isLearner = true ? 0 : 1 }`,
      },
    ],
  },
]
