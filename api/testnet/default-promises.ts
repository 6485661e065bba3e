import { apiSettingsOf } from '../client/client-api.ts'
import { hasOwnQuery } from '../client/exec.ts'
import { type ChainPromises, promisesOfProtocol } from './promises.ts'
import { isProducer } from './roles.ts'
import { protocolOf, type Testnet } from './testnet.ts'

/** Returns what the chain promises by its protocol, or by the API through which its clients are read. */
export function defaultPromises({ chain, groups }: Pick<Testnet['spec'], 'chain' | 'groups'>): ChainPromises {
  const read = groups.find(group => (isProducer(group) || group.nodes) && group.client?.exec?.api)
  const api = apiSettingsOf(read?.client?.exec?.api).standard
  // What the API of a preset reports, the file's own query may not.
  return promisesOfProtocol[
    api ?? (groups.some(({ client }) => hasOwnQuery(client?.exec)) ? 'exec' : protocolOf({ chain }))
  ]
}
