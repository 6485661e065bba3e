import { apiSettingsOf } from '../client/client-api.ts'
import { hasOwnQuery } from '../client/exec.ts'
import { type ChainPromises, promisesOfProtocol } from './promises.ts'
import { isProducer } from './roles.ts'
import { protocolOf, type Testnet } from './testnet.ts'

/** Returns what the chain promises by its protocol, or by the API through which its clients are read. */
export function defaultPromises({ chain, groups }: Pick<Testnet['spec'], 'chain' | 'groups'>): ChainPromises {
  const apiGroup = groups.find(group => (isProducer(group) || group.nodes) && group.client?.exec?.api)
  const api = apiSettingsOf(apiGroup?.client?.exec?.api).standard
  if (api) return promisesOfProtocol[api]
  // The file's own query may report less than the API of a preset does, so the protocol's promises do not apply.
  const isReadByFile = groups.some(({ client }) => hasOwnQuery(client?.exec))
  return promisesOfProtocol[isReadByFile ? 'exec' : protocolOf({ chain })]
}
