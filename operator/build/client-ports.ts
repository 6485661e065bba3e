// Lists the container ports of a client's endpoints. The client's sidecar opens these ports to other pods
// (clients/sidecar/network/ports.ts).
import { endpointPorts, metricsEndpoint } from '../../clients/presets/endpoints.ts'
import { clientOf } from '../../testnet/expand.ts'
import type { BuildInput, Group } from './input.ts'
import { ports } from './names.ts'

/** The chart's PodMonitor scrapes the container port with this name. It takes the path from the annotation below. */
const METRICS_PORT = 'metrics'
export const METRICS_PATH_ANNOTATION = 'trellis.dev/metrics-path'
const takenNames: readonly string[] = [...Object.keys(ports), METRICS_PORT]

export interface PodClientPorts {
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[]
  /** Where the client serves its own metrics. It is absent if the client has none. */
  readonly metrics?: { readonly port: number | undefined; readonly path: string }
}

/** Returns the container ports of the group's client. A name that Trellis uses itself gets the prefix `app-`. */
export function clientPortsOf(spec: BuildInput['spec'], group: Group['spec']): PodClientPorts {
  const client = clientOf({ spec }, group)?.client
  if (!client) return { ports: [] }
  const open = endpointPorts(client)
  const metrics = metricsEndpoint(client)
  const nameOf = (name: string): string =>
    name === metrics?.port ? METRICS_PORT : takenNames.includes(name) ? `app-${name}` : name
  return {
    ports: Object.entries(open).map(([name, containerPort]) => ({ name: nameOf(name), containerPort })),
    ...(metrics && { metrics: { port: open[metrics.port], path: metrics.path } }),
  }
}
