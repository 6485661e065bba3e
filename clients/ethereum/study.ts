// Finds out for `trellis init` which consensus an Ethereum chain has, and which account can pay there.

import { z } from 'zod'
import type { ObservedNode } from '../observer/observed-node.ts'
import type { ApiStudy, ConsensusSigns, KnownSecret, Payer } from '../observer/study/api-study.ts'
import { keyFromSecret } from '../presets/private-keys.ts'
import { ethereumAddress, ethereumKeyPath } from './preset/accounts.ts'
import { quantity } from './preset/ethereum.ts'
import { developerKeys } from './preset/keys.ts'
import { EthereumRpc, unlessRefused, ZEROS } from './rpc.ts'
import { addressInKeyFile } from './seals.ts'
import { EthereumValidators } from './validators.ts'
import { ethereumAmount } from './wallet/batches.ts'

/** An account needs a thousandth of an ether to count as funded. With less, it has only what others have left over. */
const LEAST_BALANCE_WEI = 10n ** 15n
/**
 * Chains that seal their blocks use the difficulty for small numbers, such as 1 and 2. Proof of work has at least this
 * difficulty.
 */
const LEAST_WORK = 100n
const MAX_UNLOCKED = 16

const blockSchema = z.looseObject({ hash: z.string(), number: z.string(), miner: z.string().nullish() })

/** The documentation of each tool prints these keys. */
const publicKeys: Readonly<Record<string, readonly string[]>> = {
  // The keys are tried from the last one on, to leave the first accounts to applications.
  'Hardhat and Anvil': developerKeys.toReversed(),
  Besu: [
    'ae6ae8e5ccbfb04590405997ee2d52d2b330726137b875053c36d94e974d162f',
    'c87509a1c067bbde78beb793e6fa76530b6382a4c0241e5e4a9ec0a0f44dc0d3',
    '8f2a55949038a9610f50fb23b5883af3b4ecb3c3bb792cbcefbd1542c692be63',
  ],
  geth: ['b71c71a67e1177ad4e901695e1b4b9ee17ae16c6668d313eac2f96dbcda3f291'],
}

export const ethereumStudy: ApiStudy = {
  consensus: readConsensus,
  validatorIn: addressInKeyFile,
  publicSecrets: Object.entries(publicKeys).flatMap(([tool, keys]) =>
    keys.map(secret => ({ secret, origin: `a public one of ${tool}`, isPublic: true })),
  ),
  findPayer,
}

/** Returns the kind of consensus that the node's blocks suggest, with the producers of its last `count` blocks. */
async function readConsensus(node: ObservedNode, count: number): Promise<ConsensusSigns> {
  const rpc = new EthereumRpc(node)
  const validators = new EthereumValidators(rpc)
  const blockAt = (tag: string) => rpc.ask(blockSchema, 'eth_getBlockByNumber', tag, false)
  const head = await blockAt('latest')
  // The final block is read right after the head, so that it is lower only if finality lags.
  const final = await unlessRefused(rpc.ask(blockSchema.nullable(), 'eth_getBlockByNumber', 'finalized', false))
  const height = Number(head.number)
  const heights = Array.from({ length: Math.min(count, height) }, (_, index) => height - index).reverse()
  const producers = await Array.fromAsync(heights, async each => validators.producerOf(await blockAt(quantity(each))))
  const seen = { producers, validators: await validators.listAtOrBefore(head) }
  const { consensus } = (await validators.sealOf(head)) ?? {}
  const certain = { ...seen, evidence: `the headers are those of ${consensus}`, isCertain: true }
  // The quorum of these two is ceil(2n/3), so exactly two thirds are enough. For the first IBFT that depends on the
  // client.
  const acceptsTwoThirds = consensus === 'QBFT' || consensus === 'IBFT 2.0'
  if (consensus && consensus !== 'Clique') return { ...certain, kind: 'bft', acceptsTwoThirds }
  // Some chains seal their blocks as Clique does, and have their own rule for finality.
  if (consensus && !Number(final?.number)) return { ...certain, kind: 'authority' }
  const suggested = (kind: ConsensusSigns['kind'], evidence: string) => ({ ...seen, kind, evidence, isCertain: false })
  if (final && Number(final.number) >= height) return suggested('bft', 'the API names the head as final')
  if (final) return suggested('later', 'the API names an earlier block as final')
  // Other chains use the difficulty too, for example for the height, but they search for no nonce.
  if (ethereumAmount.catch(0n).parse(head.difficulty) >= LEAST_WORK && !ZEROS.test(String(head.nonce ?? '')))
    return suggested('work', 'blocks have a difficulty and a nonce')
  return suggested('bft', 'blocks need no work, and the API names no final block')
}

/**
 * Returns who can pay: a funded account of a known secret, an account that the client has unlocked, or nobody because
 * gas is free. Returns undefined if none of these holds.
 */
async function findPayer(node: ObservedNode, secrets: readonly KnownSecret[]): Promise<Payer | undefined> {
  const rpc = new EthereumRpc(node)
  const balanceOf = async (address: string): Promise<bigint> =>
    (await unlessRefused(rpc.ask(ethereumAmount, 'eth_getBalance', address, 'latest'))) ?? 0n
  const hdPath = ethereumKeyPath(0)
  for (const source of secrets) {
    const key = keyFromSecret(source.secret, hdPath)
    if (!key) continue
    const account = { address: ethereumAddress(key), privateKey: `0x${key.toHex()}`, hdPath, source }
    const balance = await balanceOf(account.address)
    if (balance >= LEAST_BALANCE_WEI) return { kind: 'accounts', accounts: [account], balance }
  }
  const unlocked = (await unlessRefused(rpc.ask(z.array(z.string()).nullable(), 'eth_accounts'))) ?? []
  for (const address of unlocked.slice(0, MAX_UNLOCKED))
    if ((await balanceOf(address)) >= LEAST_BALANCE_WEI) return { kind: 'node' }
  return (await unlessRefused(rpc.ask(ethereumAmount, 'eth_gasPrice'))) === 0n ? { kind: 'free' } : undefined
}
