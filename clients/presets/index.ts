import type { ClientName } from '../../api/protocols.ts'
import { btcd } from './btcd.ts'
import type { GoPreset } from './client.ts'
import { cometbft } from './cometbft.ts'
import { cosmos } from './cosmos.ts'
import { geth } from './geth.ts'

/** The presets that are code. `trellis fetch` builds their programs. */
export const clients = { cometbft, cosmos, btcd, geth } as const satisfies Record<ClientName, GoPreset>
