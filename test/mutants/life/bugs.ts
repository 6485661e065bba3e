// Twelve planted bugs in the life of a chain. They are held out from the work on the search: if you tune it, do not read
// this file or the folders bugs/ and witness/. Each follows the trigger of a public report, not its code. They log nothing.
import * as epochs from './bugs/epochs.ts'
import * as releases from './bugs/releases.ts'
import * as time from './bugs/time.ts'
import * as validators from './bugs/validators.ts'
import type { LifeNode } from './node.ts'

export interface LifeBug {
  readonly class: 'epochs' | 'validators' | 'releases' | 'time'
  readonly report: string
  /** The file of the Testnet. Both begin with the previous release. */
  readonly testnet: 'testnet.yaml' | 'coordinated.yaml'
  /** The kind of upgrade that the bug needs, if it needs the next release. */
  readonly mode?: 'rolling' | 'coordinated'
  readonly symptom: string
  plant(node: LifeNode): void
}

export const lifeBugs: Readonly<Record<string, LifeBug>> = {
  'epoch-1': {
    class: 'epochs',
    report: 'https://github.com/tari-project/tari-ootle/pull/2112',
    testnet: 'testnet.yaml',
    symptom: 'A node keeps running, but never catches up.',
    plant: epochs.syncOnlyWithinEpoch,
  },
  'epoch-2': {
    class: 'epochs',
    report: 'https://blog.sui.io/sui-mainnet-halts-resolved-after-major-upgrade/',
    testnet: 'testnet.yaml',
    symptom: 'The chain halts although its validators are running and connected.',
    plant: epochs.forgetFailedCeremony,
  },
  'epoch-3': {
    class: 'epochs',
    report: 'https://github.com/bnb-chain/reth-bsc/pull/470',
    testnet: 'testnet.yaml',
    symptom: 'A node gets another state root and crashes.',
    plant: epochs.shuffleWronglyOnCacheMiss,
  },
  'validators-1': {
    class: 'validators',
    report: 'https://forum.cosmos.network/t/cosmos-hub-v17-1-chain-halt-post-mortem/13899',
    testnet: 'testnet.yaml',
    symptom: 'All nodes crash at the same block.',
    plant: validators.overflowWhileReplacing,
  },
  'validators-2': {
    class: 'validators',
    report: 'https://github.com/neo-project/neo/issues/1929',
    testnet: 'testnet.yaml',
    symptom: 'A validator follows the chain, but never votes or proposes.',
    plant: validators.decideRoleAtStart,
  },
  'validators-3': {
    class: 'validators',
    report: 'https://github.com/Telcoin-Association/telcoin-network/issues/968',
    testnet: 'testnet.yaml',
    symptom: 'A node gets stuck, or gets another state root and crashes.',
    plant: validators.readCommitteeAtHead,
  },
  'release-1': {
    class: 'releases',
    report: 'https://github.com/celestiaorg/celestia-app/issues/3167',
    testnet: 'coordinated.yaml',
    mode: 'coordinated',
    symptom: 'A node gets another state root and crashes.',
    plant: releases.applyNewRulesToOldBlocks,
  },
  'release-2': {
    class: 'releases',
    report: 'https://github.com/near/mpc/issues/1423',
    testnet: 'testnet.yaml',
    mode: 'rolling',
    symptom: 'A node cannot start.',
    plant: releases.refuseUnknownTable,
  },
  'release-3': {
    class: 'releases',
    report: 'https://cryptonews.net/en/news/altcoins/21430253',
    testnet: 'testnet.yaml',
    mode: 'rolling',
    symptom: 'The state roots differ, so that some nodes crash or the chain halts.',
    plant: releases.changeRareTransaction,
  },
  'time-1': {
    class: 'time',
    report: 'https://github.com/irisnet/irishub/issues/916',
    testnet: 'testnet.yaml',
    symptom: 'All nodes crash at the same block.',
    plant: time.assertRewardsAreWithdrawn,
  },
  'time-2': {
    class: 'time',
    report: 'https://github.com/tendermint/tendermint/issues/5179',
    testnet: 'testnet.yaml',
    symptom: 'A node cannot start.',
    plant: time.readPrunedSetsAtStart,
  },
  'time-3': {
    class: 'time',
    report: 'https://github.com/paritytech/substrate/issues/4464',
    testnet: 'testnet.yaml',
    symptom: 'The chain halts although its validators are running and connected.',
    plant: time.refuseSkippedDay,
  },
}
