import type { ClientName, ForeignProtocol } from '../api/protocols.ts'
import { btcd } from './btcd.ts'
import type { Preset } from './client.ts'
import { cometbft } from './cometbft.ts'
import { geth } from './geth.ts'

export const clients: Readonly<Record<ClientName, Preset>> = { cometbft, btcd, geth }

/** The client of a protocol when a group names none. */
export const defaultClients: Readonly<Record<Exclude<ForeignProtocol, 'exec'>, Preset>> = {
  cometbft,
  bitcoin: btcd,
}
