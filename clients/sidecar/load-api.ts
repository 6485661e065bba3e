// A sidecar loads the libraries of its own client only.

import { type ForeignProtocol, protocolOfClient } from '../../api/protocols.ts'
import type { SidecarConfig } from '../../api/sidecar-config.ts'
import { ConfigError } from '../../runtime/config.ts'
import type { ChainApi, ChainApiParts } from './chain-api.ts'

export type ChainApiFactory = (parts: ChainApiParts) => ChainApi

const loaders: Readonly<Record<ForeignProtocol | 'beacon', () => Promise<ChainApiFactory>>> = {
  cometbft: async () => (await import('./cometbft-api.ts')).cometbftApi,
  cosmos: async () => (await import('./cosmos-api.ts')).cosmosApi,
  bitcoin: async () => (await import('./bitcoin-api.ts')).bitcoinApi,
  exec: async () => (await import('./exec-api.ts')).execApi,
  beacon: async () => (await import('./beacon-api.ts')).beaconApi,
}

/** Returns the API of the client's preset, with the parts that its file replaces. @throws ConfigError for an execution client */
export async function loadApi({
  name,
  speaks,
  status,
  watch,
  submit,
}: SidecarConfig['client']): Promise<ChainApiFactory> {
  const protocol = protocolOfClient[name]
  if (protocol === 'trellis')
    throw new ConfigError(`client.name: ${name} is an execution client: run it with execution.js`)
  const source = speaks?.standard === 'beacon' ? 'beacon' : status || watch ? 'exec' : protocol
  const read = await loaders[source]()
  // Where the client makes no blocks by itself, the API of its preset still does that.
  const maker = source !== protocol && protocol === 'bitcoin' ? await loaders[protocol]() : undefined
  const commands = Array.isArray(submit) && (await import('./exec-api.ts'))
  return parts => {
    const api = read(parts)
    return {
      ...api,
      ...(maker && { start: maker(parts).start }),
      ...(commands && {
        submit: commands.commandSubmit(parts, submit),
        load: commands.commandLoad(parts, submit, api),
      }),
    }
  }
}
