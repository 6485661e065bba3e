import type { Variations } from '../../api/experiment/variations.ts'
import { clientNameOf } from '../../api/testnet/protocols.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { clients } from '../../clients/families/presets.ts'

/**
 * Returns the variations of the testnet's preset. A preset in a YAML file has already put its own
 * into `spec.variations`.
 */
export function presetVariations({ chain, groups }: Testnet['spec']): Variations {
  const name = clientNameOf(chain, groups[0]?.client)
  return name && name !== 'exec' ? clients[name].variations : {}
}
