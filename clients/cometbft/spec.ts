// Declares what a Testnet can say about CometBFT, and what its chains promise.

import { isOlder } from '../../foundation/text/versions.ts'
import { documentWith, fieldAt, type PeriodContext, type PeriodSpec } from '../spec/periods.ts'
import { settingIn } from '../spec/setting-in.ts'
import type { ApiSpec, ProtocolSpec, WithPromises } from '../spec/types.ts'
/** The built-in application `e2e` takes its snapshots at this interval of blocks, and has no setting for that. */
export const E2E_SNAPSHOT_INTERVAL = 100
const FIRST_WITH_E2E = 'v0.34.14'
/**
 * A block takes this time besides the wait after a commit, as measured. It needs three exchanges of messages, each
 * delayed by up to 100 ms (`flush_throttle_timeout`).
 */
const VOTING_MS = 200

/** Returns the wait after a commit with which blocks come at the given interval. */
export const commitTimeoutMs = (blockIntervalMs: number): number => Math.max(1, blockIntervalMs - VOTING_MS)

/**
 * CometBFT may lose the index entries of its last block. The indexer gets a block only after its commit, and does not
 * catch up after a restart. That happens in a crash, and also in a clean shutdown, which stops the indexer while
 * consensus can still commit (findings/cometbft-loses-an-index-at-a-clean-stop.sh).
 */
const knownBugs = (['index-lost-at-crash', 'index-lost-at-shutdown'] as const).map(symptom => ({
  symptom,
  // The bug was seen with v0.38.26, and with v0.40.0, which reports itself as 0.39.0.
  versions: ['v0.38', 'v0.39'],
  issue: 'https://github.com/tendermint/tendermint/issues/7312',
}))

export const COMETBFT_GENESIS = 'config/genesis.json'
/** These are CometBFT's defaults. Evidence expires when it is older than both. */
const USUAL_EVIDENCE_AGE = { blocks: 100_000, seconds: 172_800 }
/** These are the same defaults, as a genesis writes them. */
export const USUAL_EVIDENCE_FIELDS = {
  max_age_num_blocks: String(USUAL_EVIDENCE_AGE.blocks),
  max_age_duration: `${USUAL_EVIDENCE_AGE.seconds}000000000`,
}
/** The Cosmos SDK has moved the parameters with v0.50. Trellis writes both paths, and each release ignores one. */
const evidencePaths = [
  ['consensus_params', 'evidence'],
  ['consensus', 'params', 'evidence'],
]

/** Returns whether the Testnet has a setup that may change the genesis in ways that Trellis cannot read. */
export const hasOwnSetup = ({ client }: PeriodContext): boolean => fieldAt(client, ['exec', 'setup']) !== undefined

/** Returns the two limits of the age of evidence. `genesisIn` returns the changes that a file makes to the genesis. */
export function evidencePeriods(
  genesisIn: (context: PeriodContext) => readonly unknown[],
  isUnknown: (context: PeriodContext) => boolean,
): Record<'evidence-blocks' | 'evidence-time', PeriodSpec> {
  const setting = (name: string, unit: 'blocks' | 'ms'): PeriodSpec['setting'] => ({
    name,
    file: COMETBFT_GENESIS,
    units: [unit],
    read(context) {
      const values = genesisIn(context).flatMap(genesis => evidencePaths.map(path => fieldAt(genesis, [...path, name])))
      const value = values.find(each => each !== undefined)
      if (value === undefined) return undefined
      return unit === 'blocks' ? Number(value) : `${Number(value) / 1e9}s`
    },
    write(amount) {
      const value = unit === 'blocks' ? String(amount) : `${Math.round(amount)}000000`
      return { file: Object.assign({}, ...evidencePaths.map(path => documentWith([...path, name], value))) }
    },
  })
  return {
    'evidence-blocks': {
      field: 'lasts',
      usual: context => (isUnknown(context) ? undefined : USUAL_EVIDENCE_AGE.blocks),
      short: 30,
      setting: setting('max_age_num_blocks', 'blocks'),
    },
    'evidence-time': {
      field: 'lasts',
      usual: context => (isUnknown(context) ? undefined : `${USUAL_EVIDENCE_AGE.seconds}s`),
      short: '30s',
      setting: setting('max_age_duration', 'ms'),
    },
  }
}

/** These properties hold whatever the application is. */
export const cometbftConsensus = {
  promises: {
    blocks: 'turns',
    finality: 'instant',
    validators: 'changing',
    reportsDoubleSigning: true,
    // CometBFT's specification leaves the protection against replays to the application.
    repeatsTransactions: true,
    // A nearly full mempool answers with code 0 and drops the transaction (CometBFT's issue 1516).
    losesTransactionsOn: ['restart', 'full-mempool'],
    knownBugs,
  },
  hasSeeds: true,
  // Each block needs three exchanges of messages, each delayed by up to 100 ms.
  blockInterval: { leastMs: 300, why: 'the votes for a block take' },
  // The setting `block_time_tolerance` limits how far a node's clock may lag behind the times of the blocks.
  boundsClockLag: true,
} as const satisfies WithPromises<ProtocolSpec>

/**
 * Returns whether the `client` of a group runs kvstore. Where nodes start from snapshots, the default application is
 * e2e.
 */
export const runsKvstore = (client: unknown, hasStateSync: boolean): boolean =>
  /^(persistent_)?kvstore/.test(settingIn(client, 'proxy-app') ?? (hasStateSync ? 'e2e' : 'kvstore'))

/**
 * Returns the number of blocks between two snapshots of a group's application: 0 for a built-in one that takes none,
 * and 1 for an application that Trellis does not know.
 */
function snapshotInterval(client: unknown): number {
  const application = settingIn(client, 'proxy-app') ?? 'e2e'
  if (application.startsWith('e2e')) return E2E_SNAPSHOT_INTERVAL
  return /^((persistent_)?kvstore|noop)/.test(application) ? 0 : 1
}

export const cometbftProtocol = {
  ...cometbftConsensus,
  hasImage: true,
  // This was seen with v0.38.26.
  startsAlone: true,
  snapshotInterval,
  periods: {
    ...evidencePeriods(({ client }) => [fieldAt(client, ['files', COMETBFT_GENESIS])], hasOwnSetup),
    snapshot: {
      field: 'every',
      usual: ({ client, hasStateSync }) =>
        hasStateSync && snapshotInterval(client) === E2E_SNAPSHOT_INTERVAL ? E2E_SNAPSHOT_INTERVAL : undefined,
    },
  },
  checkSnapshots(client) {
    const application = settingIn(client, 'proxy-app')
    if (snapshotInterval(client) === 0) {
      const message = `its application ${application} has no snapshots, which \`sync: snapshot\` needs`
      return { path: ['client'], message, fix: 'remove `proxy_app`, so that all nodes run the built-in e2e' }
    }
    if (application || !isOlder(client?.version, FIRST_WITH_E2E)) return undefined
    const message = 'has no built-in application with snapshots, which `sync: snapshot` needs'
    return { path: ['client', 'version'], message, fix: `use ${FIRST_WITH_E2E} or later, or remove \`sync\`` }
  },
} as const satisfies WithPromises<ProtocolSpec>

export const cometbftApiSpec = {
  promises: cometbftConsensus.promises,
  boundsClockLag: cometbftConsensus.boundsClockLag,
  blockRequest: { rpc: 'block', params: { height: '{height}' } },
  statusRequest: { rpc: 'status', params: {} },
  keep: ['config', 'priv_validator_state.json'],
  // CometBFT uses some panics on purpose, and recovers from them. It drops a peer whose message it rejects, such as a
  // late answer, by a panic (p2p/peer.go). Its RPC server ends a request in the same way when a shutdown has closed the
  // store, and that request is often a poll of Trellis. Old releases also panic when the caller has gone before the
  // answer (tendermint/tendermint#6204).
  intendedPanic: 'rejected msg on chID |RPC (?:HTTP handler|panic recovery).*(?:leveldb: closed|write tcp )',
  guessesTransactions: true,
  paysFromAccounts: true,
  hasGenerator: 'with-accounts',
  payers: ({ addresses }) => addresses.length > 0 && addresses.join(', '),
} as const satisfies WithPromises<ApiSpec>

export const cometbftPorts = { p2p: 26_656, api: 26_657, metrics: 26_660 }
