// Stores proof of equivocation: two signed objects of which an honest validator signs only one.

import type { EquivocationView } from '../../runtime/http/view.ts'
import { type Equivocation, encodeVote, type Hash, toHex } from '../chain/index.ts'
import type { Store } from '../store/store.ts'

/** Stores both objects as hex of their SSZ bytes, so that anyone can verify the signatures. */
export async function storeEvidence(store: Store, equivocation: Equivocation): Promise<void> {
  const { kind, producer, height } = equivocation
  const [first, second] =
    equivocation.kind === 'block'
      ? [await headerOf(store, equivocation.first), await headerOf(store, equivocation.second)]
      : [toHex(encodeVote(equivocation.first)), toHex(encodeVote(equivocation.second))]
  const shown: EquivocationView = { kind, producer, height, first, second }
  const name = `${String(height).padStart(16, '0')}:${producer}:${kind}`
  await store.putEvidence(name, new TextEncoder().encode(JSON.stringify(shown)))
}

export async function readEvidence(store: Store): Promise<EquivocationView[]> {
  return (await store.evidence()).map(bytes => JSON.parse(new TextDecoder().decode(bytes)) as EquivocationView)
}

async function headerOf(store: Store, hash: Hash): Promise<string> {
  const header = await store.header(hash)
  return header === undefined ? '' : toHex(header)
}
