// Answers a lookup with only what the light node's own headers prove.
import { toHex, transactionId } from '../../node/chain/index.ts'
import { type FullPeers, UnprovenError } from '../../node/light/full-peers.ts'
import type { LightLedger } from '../../node/light/light-ledger.ts'
import { readHeader } from '../../node/observe/block-view.ts'
import type { LookupItem } from '../model/lookup.ts'

/**
 * Returns the proven item, or undefined without a proof. A hash that is neither a block nor a transaction gives an
 * account, perhaps an empty one.
 */
export async function proveItem(
  ledger: LightLedger,
  peers: FullPeers,
  query: string | number,
): Promise<LookupItem | undefined> {
  try {
    const hash = typeof query === 'number' ? await ledger.store.mainAt(query) : query
    if (hash === undefined) return undefined
    const block = await proveBlock(ledger, peers, hash)
    if (block) return { kind: 'block', ...block.view, transactions: [...block.transactions.keys()] }
    if (typeof query === 'number') return undefined
    return (await proveTransaction(ledger, peers, hash)) ?? (await proveAccount(peers, hash))
  } catch (error) {
    if (error instanceof UnprovenError) return undefined
    throw error
  }
}

/**
 * Returns a header if the chain has accepted it. The store alone does not show that, because headers are stored before
 * they are accepted.
 */
export async function acceptedHeader(ledger: LightLedger, hash: string): ReturnType<typeof readHeader> {
  const found = await readHeader(ledger, hash)
  return found?.view.canonical || ledger.chain.has(hash) ? found : undefined
}

async function proveBlock(ledger: LightLedger, peers: FullPeers, hash: string) {
  const found = await acceptedHeader(ledger, hash)
  const body = found && (await peers.body(hash, found.header))
  if (!found || !body) return undefined
  const transactions = new Map(body.map(signed => [transactionId(signed, ledger.chain.domain), signed.message]))
  return { view: found.view, transactions }
}

async function proveTransaction(ledger: LightLedger, peers: FullPeers, id: string): Promise<LookupItem | undefined> {
  const position = await peers.transaction(id)
  const block = position && (await proveBlock(ledger, peers, position.hash))
  const transaction = block?.transactions.get(id)
  if (!block?.view.canonical || !transaction) return undefined
  const { hash, height, finalized } = block.view
  const transfer = {
    sender: toHex(transaction.sender),
    recipient: toHex(transaction.recipient),
    amount: transaction.amount,
  }
  return { kind: 'transaction', id, state: 'included', block: hash, height, finalized, transfer }
}

async function proveAccount(peers: FullPeers, address: string): Promise<LookupItem> {
  const { account, head } = await peers.account(address)
  return { kind: 'account', address, balance: account.balance, nonce: account.nonce, head }
}
