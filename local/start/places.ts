// Where the nodes of a testnet on this machine listen and keep their data, as their configurations say it.

import { required } from '../../foundation/required.ts'
import type { SidecarPlaces } from '../../testnet/configs/sidecar-config.ts'
import { sharedHostOf } from '../network/plan.ts'
import { hasNamespaces, type TestnetRecord } from '../state/record.ts'
import { nodeDataFolder } from '../state/state-folder.ts'
import { hasSidecar } from './program.ts'

/**
 * Returns the addresses and the data folders for the nodes' configurations. A node in a namespace listens at its inner
 * host.
 */
export function placesOf(folder: string, record: TestnetRecord): Omit<SidecarPlaces, 'commandOf'> {
  const { nodes } = record
  return {
    addresses: new Map(
      nodes.map(({ name, address, inside }, index) => [
        name,
        inside
          ? {
              ...address,
              host: inside.host,
              outerHost: address.host,
              ...(hasSidecar(record, required(nodes[index], 'node', name)) && {
                statusHost: sharedHostOf(inside.host),
              }),
            }
          : address,
      ]),
    ),
    dataDirOf: node => nodeDataFolder(folder, node),
    direct: hasNamespaces({ nodes }),
  }
}
