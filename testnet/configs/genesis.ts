// Makes the genesis of a testnet from its chain section and the identities of its nodes.
import type { Genesis } from '../../api/configs/node-config.ts'
import { blockIntervalOf, consensusOf, protocolOf, type Testnet } from '../../api/testnet/testnet.ts'
import { byteCount, fractionParts } from '../../api/values/units.ts'
import { chainPromises } from '../experiments/promises.ts'

/** A testnet that was restored under another name keeps the id of the saved chain in this annotation. */
export const CHAIN_ID_ANNOTATION = 'trellis.dev/chain-id'

export const chainIdOf = ({ metadata }: Testnet): string => metadata.annotations?.[CHAIN_ID_ANNOTATION] ?? metadata.name

/**
 * Returns the genesis with these validators. `funded` lists the addresses that get `genesis.balance`, beside the
 * accounts of the file.
 */
export function genesisOf(testnet: Testnet, validators: Genesis['validators'], funded: readonly string[]): Genesis {
  const { finality, genesis, maxBlockBytes } = testnet.spec.chain
  const { consensus = consensusOf(testnet.spec.network.stack) } = testnet.spec.chain
  const hasCheckpoints = protocolOf(testnet.spec) === 'trellis' || chainPromises(testnet).blocks === 'duties'
  return {
    chainId: chainIdOf(testnet),
    time: Date.parse(genesis.time),
    ...(consensus === 'dag' && { consensus }),
    ...(testnet.spec.chain.execution && { execution: true }),
    blockIntervalMs: Math.round(blockIntervalOf(testnet.spec)),
    checkpointInterval: hasCheckpoints ? finality.checkpointInterval : 1,
    quorum: fractionParts(finality.quorum),
    maxBlockBytes: byteCount(maxBlockBytes),
    validators,
    accounts: [...genesis.accounts, ...funded.map(address => ({ address, balance: genesis.balance }))],
  }
}
