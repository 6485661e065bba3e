// Reads what an engine reports about a container or an image. Pure.
import { constants } from 'node:os'
import type { ContainerInspectInfo } from 'dockerode'
import { stopSignals } from '../../api/observing/node-exit.ts'

/** Returns the container's id and IP address. `host` is empty if the container has no address of its own. */
export const containerPlace = ({ Id, NetworkSettings }: ContainerInspectInfo) => ({
  id: Id,
  host: Object.values(NetworkSettings.Networks ?? {})[0]?.IPAddress ?? '',
})

/** Returns the name of a stop signal that is written as `SIGINT`, `int` or `2`. Returns undefined for other signals. */
export const containerStopSignal = (written: string | undefined) =>
  stopSignals.find(it => [it, it.slice(3), `${constants.signals[it]}`].includes(`${written}`.toUpperCase()))

/** Returns the container's limit of the memory as a quantity, without the bytes that Trellis has added to it. */
export const memoryLimitOf = ({ HostConfig: { Memory } }: ContainerInspectInfo, addedBytes = 0): string | undefined =>
  Memory ? `${Math.round((Memory - addedBytes) / 2 ** 20)}Mi` : undefined
