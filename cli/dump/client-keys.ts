import type { Testnet } from '../../api/testnet.ts'
import { expand } from '../../operator/testnet/expand.ts'
import { clientKeysOf } from '../../operator/testnet/placeholders.ts'

/** Returns the private keys of all clients of the testnet. */
export const clientKeys = (testnet: Testnet): string[] => expand(testnet).nodes.flatMap(clientKeysOf)
