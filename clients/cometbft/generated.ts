// Reads the identities from the folders node0, node1 and so on that `cometbft testnet` makes. Pure.
import { hash } from 'node:crypto'
import { z } from 'zod'
import type { SetupIdentities } from '../../api/client/identities.ts'

const keysSchema = z
  .array(z.tuple([z.object({ priv_key: z.object({ value: z.base64() }) }), z.object({ address: z.hex() })]))
  .min(1)

/** Returns the id of a node. The second half of an ed25519 private key is the public key. */
const idOf = (privateKey: string): string => hash('sha256', Buffer.from(privateKey, 'base64').subarray(32)).slice(0, 40)

/**
 * Assigns the folders to the nodes in order, and returns undefined unless every node has one. The reader of each node
 * later checks that the order was right.
 */
export function findGeneratedIdentities(
  names: readonly string[],
  readJson: (path: string) => unknown,
): SetupIdentities | undefined {
  const { data } = keysSchema.safeParse(
    names.map((_, index) =>
      ['node_key', 'priv_validator_key'].map(file => readJson(`node${index}/config/${file}.json`)),
    ),
  )
  const entries = data?.map(([{ priv_key }, { address }], at) => [
    names[at],
    { id: idOf(priv_key.value), validator: address },
  ])
  return entries && { nodes: Object.fromEntries(entries) }
}
