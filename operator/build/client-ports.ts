// The ports of a client's endpoints in its pod, where its sidecar opens them to other pods (clients/sidecar/network/ports.ts).
import { endpointPorts, metricsEndpoint } from '../../clients/presets/endpoints.ts'
import { clientOf } from '../../testnet/expand.ts'
import type { BuildInput, Group } from './input.ts'
import { ports } from './names.ts'

/** The chart's PodMonitor scrapes the container port of this name, at the path in this annotation of the pod. */
const METRICS_PORT = 'metrics'
export const METRICS_PATH_ANNOTATION = 'trellis.dev/metrics-path'
const takenNames: readonly string[] = [...Object.keys(ports), METRICS_PORT]

export interface PodClientPorts {
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[]
  /** Absent when the client has no metrics of its own. */
  readonly metrics?: { readonly port: number; readonly path: string }
}

export function clientPortsOf(spec: BuildInput['spec'], group: Group['spec']): PodClientPorts {
  const client = clientOf({ spec }, group)?.client
  if (!client) return { ports: [] }
  const open = endpointPorts(client)
  const metrics = metricsEndpoint(client)
  const nameOf = (name: string): string =>
    name === metrics?.port ? METRICS_PORT : takenNames.includes(name) ? `app-${name}` : name
  return {
    ports: Object.entries(open).map(([name, containerPort]) => ({ name: nameOf(name), containerPort })),
    ...(metrics && { metrics: { port: open[metrics.port]!, path: metrics.path } }),
  }
}
