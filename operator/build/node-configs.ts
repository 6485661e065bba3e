// The configuration of every node of a testnet as it runs in pods.

import type { NodeConfig } from '../../api/node-config.ts'
import type { SidecarConfig } from '../../api/sidecar-config.ts'
import { processConfigs } from '../../testnet/process-configs.ts'
import { processesIn } from '../../testnet/services.ts'
import { podClientPorts } from '../../testnet/sidecar-config.ts'
import type { BuildInput } from './input.ts'
import { nodeHost, ports } from './names.ts'

/** The data folder in a pod. */
export const DATA_DIR = '/var/lib/trellis'
/** A pod's address is not known before it runs, so the node listens on all. */
const LISTEN_HOST = '0.0.0.0'
/** Clients of other projects are reached through their sidecars only, and by `kubectl port-forward`. */
const CLIENT_HOST = '127.0.0.1'

export function podConfigs({ expanded, namespace, adminToken }: BuildInput): (NodeConfig | SidecarConfig)[] {
  const portsOf = podClientPorts(expanded)
  const addresses = new Map(
    processesIn(expanded).map(({ name }) => [
      name,
      { host: nodeHost(expanded.name, name, namespace), clientHost: CLIENT_HOST, ...ports, client: portsOf(name) },
    ]),
  )
  const dataDirOf = (): string => DATA_DIR
  const configs = processConfigs(expanded, {
    inPods: true,
    addresses,
    dataDirOf,
    commandOf: (_, command) => [...command],
  })
  return configs.map(config => ({
    ...config,
    listen: { ...config.listen, host: LISTEN_HOST },
    announce: config.listen.host,
    adminToken,
  }))
}
