// Makes the genesis of a testnet from its chain section and the identities of its nodes.
import type { Genesis } from '../../api/node-config.ts'
import { consensusOf, protocolOf, type Testnet } from '../../api/testnet.ts'
import { byteCount, fractionParts, milliseconds } from '../../api/units.ts'
import { chainPromises } from './promises.ts'

export function genesisOf(testnet: Testnet, validators: Genesis['validators'], funded: readonly string[]): Genesis {
  const { blockInterval, finality, genesis, maxBlockBytes } = testnet.spec.chain
  const { consensus = consensusOf(testnet.spec.network.stack) } = testnet.spec.chain
  return {
    chainId: testnet.metadata.name,
    time: Date.parse(genesis.time),
    ...(consensus === 'dag' && { consensus }),
    ...(testnet.spec.chain.execution && { execution: true }),
    blockIntervalMs: Math.round(milliseconds(blockInterval)),
    ...(protocolOf(testnet.spec) === 'trellis'
      ? { checkpointInterval: finality.checkpointInterval, quorum: fractionParts(finality.quorum) }
      : {
          checkpointInterval: chainPromises(testnet).blocks === 'duties' ? finality.checkpointInterval : 1,
          quorum: { numerator: 2, denominator: 3 },
        }),
    maxBlockBytes: byteCount(maxBlockBytes),
    validators,
    accounts: [...genesis.accounts, ...funded.map(address => ({ address, balance: genesis.balance }))],
  }
}
