// Where the nodes of a testnet on this machine listen and keep their data, as their configurations say it.

import type { SidecarPlaces } from '../testnet/sidecar-config.ts'
import { SIDECARS_SOCKET, sharedHostOf } from './network/plan.ts'
import { sharedSidecars } from './program.ts'
import { hasNamespaces, type TestnetRecord } from './record.ts'
import { nodeDataFolder } from './state-folder.ts'

export function placesOf(folder: string, record: TestnetRecord): Omit<SidecarPlaces, 'commandOf'> {
  const { nodes } = record
  const isShared = hasNamespaces(record) && sharedSidecars(record, SIDECARS_SOCKET) !== undefined
  return {
    addresses: new Map(
      nodes.map(({ name, address, inside }) => [
        name,
        inside
          ? {
              ...address,
              host: inside.host,
              outerHost: address.host,
              ...(isShared && { statusHost: sharedHostOf(inside.host) }),
            }
          : address,
      ]),
    ),
    dataDirOf: node => nodeDataFolder(folder, node),
    direct: hasNamespaces({ nodes }),
  }
}
