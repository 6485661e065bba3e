import type { ClientName } from '../../api/protocols.ts'
import { btcd } from '../bitcoin/preset/btcd.ts'
import { cometbft } from '../cometbft/preset/cometbft.ts'
import { cosmos } from '../cosmos/preset/cosmos.ts'
import { geth } from '../ethereum/preset/geth.ts'
import type { GoPreset } from '../presets/client.ts'

/** The presets that are code. `trellis fetch` builds their programs. */
export const clients = { cometbft, cosmos, btcd, geth } as const satisfies Record<ClientName, GoPreset>
