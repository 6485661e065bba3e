// Where the nodes of a testnet on this machine listen and keep their data, as their configurations say it.
import type { SidecarPlaces } from '../testnet/sidecar-config.ts'
import { hasNamespaces, type TestnetRecord } from './record.ts'
import { nodeDataFolder } from './state-folder.ts'

export const placesOf = (folder: string, { nodes }: TestnetRecord): Omit<SidecarPlaces, 'commandOf'> => ({
  addresses: new Map(
    nodes.map(({ name, address, inside }) => [
      name,
      inside ? { ...address, host: inside.host, outerHost: address.host } : address,
    ]),
  ),
  dataDirOf: node => nodeDataFolder(folder, node),
  direct: hasNamespaces({ nodes }),
})
