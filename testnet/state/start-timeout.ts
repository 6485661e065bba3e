import { timeoutsOf } from '../../api/client/exec.ts'
import { milliseconds } from '../../api/values/units.ts'
import { type NodesAndServices, processesIn } from '../services.ts'

/** Returns the longest `exec.startTimeout` of the testnet in milliseconds; 0 when its file sets none. */
export const longestStartMs = (testnet: NodesAndServices): number =>
  Math.max(0, ...processesIn(testnet).map(({ client }) => milliseconds(client?.settings.exec?.startTimeout ?? '0s')))

/** Returns the longest time that a client of the testnet may take to shut down, in milliseconds; 0 without clients. */
export const longestStopMs = (testnet: NodesAndServices): number =>
  Math.max(
    0,
    ...processesIn(testnet).map(({ client }) => (client ? timeoutsOf(client.settings.exec).stopTimeoutMs : 0)),
  )
