import type { ClientName } from '../../api/protocols.ts'
import { bitcoind } from './bitcoind.ts'
import { btcd } from './btcd.ts'
import type { Preset } from './client.ts'
import { cometbft } from './cometbft.ts'
import { cosmos } from './cosmos.ts'
import { geth } from './geth.ts'

/** The clients that `trellis fetch` builds. */
export const goClients = { cometbft, cosmos, btcd, geth } as const
export type GoClientName = keyof typeof goClients

export const clients = { ...goClients, bitcoind } as const satisfies Record<ClientName, Preset>
