// Votes a validator into the set of Clique, IBFT or QBFT, or out of it. A node casts the vote in each block that
// it makes.

import { z } from 'zod'
import type { ChangeRequest } from '../../api/experiment/validator-changes.ts'
import { validatorKeyOf } from '../observer/known-nodes.ts'
import type { ObservedNode } from '../observer/observed-node.ts'
import { nodeKey } from '../presets/secp256k1.ts'
import { ethereumAddress } from './preset/accounts.ts'
import { EthereumError, type EthereumRpc } from './rpc.ts'
import type { BlockSeal } from './seals.ts'

type Methods = readonly [propose: string, discard: string]

const istanbul: Methods = ['istanbul_propose', 'istanbul_discard']
/** These are the methods of each consensus, under the names that different clients use. */
const votingMethods: Readonly<Record<BlockSeal['consensus'], readonly Methods[]>> = {
  Clique: [['clique_propose', 'clique_discard']],
  IBFT: [istanbul],
  'IBFT 2.0': [['ibft_proposeValidatorVote', 'ibft_discardValidatorVote']],
  QBFT: [['qbft_proposeValidatorVote', 'qbft_discardValidatorVote'], istanbul],
  PolyBFT: [],
}

const ADDRESS = /^(0x)?[0-9a-f]{40}$/i
export const PUBLIC_KEY = /^[0-9a-f]{64}$/

/** Returns the address of the secp256k1 key that Trellis derives from one of its own public keys. */
export const derivedAddress = (publicKey: string): string => ethereumAddress(nodeKey(publicKey))

/**
 * Returns the address with which a node seals. Unless the address is known, it is derived from the node's validator key
 * (`{validator.key.secp256k1}`) or from its network key (`{key.secp256k1}`). A chain uses the same kind for all nodes,
 * and `members`, the present validators, show which.
 */
export function sealerAddress(config: ObservedNode, node: string, members: readonly string[]): string {
  const key = validatorKeyOf(config, node)
  const known = [config.client.identities?.[node]?.validator ?? [], key].flat().find(text => ADDRESS.test(text))
  if (known) return `0x${known.replace(/^0x/, '')}`
  if (!PUBLIC_KEY.test(key))
    throw new Error(`the address of ${node} is unknown: name its key in \`containers.keyFiles\``)
  const isMember = (id: string): boolean => PUBLIC_KEY.test(id) && members.includes(derivedAddress(id).toLowerCase())
  const sealsWithNodeKey = config.nodes.some(({ peerId }) => isMember(peerId))
  const peerId = config.nodes.find(({ name }) => name === node)?.peerId
  return derivedAddress(sealsWithNodeKey && peerId ? peerId : key)
}

/** Makes the node vote on this address, or stop doing so. Rejects when it serves none of the methods. */
export async function vote(rpc: EthereumRpc, seal: BlockSeal | undefined, address: string, request: ChangeRequest) {
  const refusals: string[] = []
  for (const [propose, discard] of seal ? votingMethods[seal.consensus] : []) {
    try {
      if (request.isWithdrawn) await rpc.ask(z.unknown(), discard, address)
      else await rpc.ask(z.unknown(), propose, address, request.change === 'join')
      return
    } catch (error) {
      if (!(error instanceof EthereumError)) throw error
      refusals.push(error.message)
    }
  }
  if (refusals.length > 0) throw new Error(`${refusals.join('; ')}; enable that API of the client`)
  throw new Error('its headers are sealed by none of Clique, IBFT and QBFT: write `client.exec.validators`')
}
