// The keys of clients stand anywhere in their commands and files, where no field name marks them. So they are derived again.
import { seedOf, type Testnet } from '../../api/testnet.ts'
import { apiPassword } from '../../clients/presets/endpoints.ts'
import { expand } from '../../testnet/expand.ts'
import { clientKeysOf } from '../../testnet/placeholders.ts'

/** Returns the private keys of all clients of the testnet, and their `{password}`. */
export const clientKeys = (testnet: Testnet): string[] => [
  ...expand(testnet).nodes.flatMap(clientKeysOf),
  apiPassword(seedOf(testnet)),
]
