// How `trellis init --from` recognizes an API. No request changes anything.
import type { ValueRequest } from '../../api/user-request.ts'

export interface ApiProbe {
  readonly title: string
  /** The `client` of a group of such nodes. */
  readonly client: { readonly exec?: { readonly api: string }; readonly preset?: string }
  /** The first must have a value. The values together are the `ProbedNode`. */
  readonly requests: readonly ValueRequest[]
  /** The ports at which a refusal for lack of credentials suggests this API. */
  readonly usualPorts?: readonly number[]
  /** Fields that the Testnet needs whatever the nodes answer. */
  readonly spec?: object
}

/** A consensus client comes before its execution client, because blocks travel over its links. */
export const apiProbes: readonly ApiProbe[] = [
  {
    title: 'CometBFT',
    client: { exec: { api: 'cometbft' } },
    requests: [
      {
        rpc: 'status',
        params: {},
        value: `node_info.{ 'id': id, 'network': network, 'isValidator': $compare($$.validator_info.voting_power, 0) > 0 }`,
      },
    ],
  },
  {
    title: 'a beacon node',
    client: { exec: { api: 'beacon' } },
    requests: [
      {
        get: '/eth/v1/config/spec',
        value: `data[SLOTS_PER_EPOCH].{ 'network': DEPOSIT_CHAIN_ID, 'spec': { 'chain': {
          'blockInterval': SLOT_DURATION_MS ? SLOT_DURATION_MS & 'ms' : SECONDS_PER_SLOT & 's',
          'finality': { 'checkpointInterval': $number(SLOTS_PER_EPOCH) } } } }`,
      },
      { get: '/eth/v1/node/identity', value: `{ 'id': data.peer_id }` },
    ],
  },
  {
    title: 'Ethereum',
    client: { exec: { api: 'ethereum' } },
    requests: [
      { rpc: 'eth_getBlockByNumber', params: ['0x0', false], value: `hash.{ 'network': $ }` },
      { rpc: 'admin_nodeInfo', params: [], value: `{ 'id': id }` },
      { rpc: 'eth_mining', params: [], value: `{ 'isValidator': $ = true }` },
    ],
  },
  {
    title: 'Bitcoin',
    client: { exec: { api: 'bitcoin' } },
    requests: [{ rpc: 'getblockchaininfo', params: [], value: `bestblockhash.{ 'network': $$.chain }` }],
    usualPorts: [8_332, 18_332, 18_443, 18_556, 19_443, 38_332],
    // It dials a peer of -addnode once a minute.
    spec: { chain: { promises: { healsWithin: '90s' } } },
  },
  {
    title: 'etcd',
    client: { preset: 'etcd' },
    requests: [
      {
        post: '/v3/maintenance/status',
        body: {},
        value: `header[member_id].{ 'id': member_id, 'network': cluster_id, 'isValidator': $not($$.isLearner = true) }`,
      },
    ],
    // Its only blocks are the writes of the workload.
    spec: { chain: { promises: { emptyBlocks: false } }, load: { rate: 5 } },
  },
]
