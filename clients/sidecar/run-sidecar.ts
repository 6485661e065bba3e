import { sidecarConfigSchema, sidecarRosterSchema } from '../../api/sidecar-config.ts'
import type { NodeProcess } from '../../runtime/node-process.ts'
import { runProcess } from '../../runtime/run-process.ts'
import { loadApi } from '../families/readers.ts'
import { exitWithClient } from './exit.ts'
import { withPodAddresses } from './pod-addresses.ts'
import { Sidecar } from './sidecar.ts'

/** Runs the sidecar of a node until the node exits. */
export const runSidecar = (node: NodeProcess): void =>
  runProcess(
    {
      schema: sidecarConfigSchema,
      complete: async merged => (await import('../../testnet/client-launch.ts')).launchedLayer(merged),
      roster: sidecarRosterSchema,
      create: async (written, log) => {
        const config = await withPodAddresses(written, log)
        const service =
          config.service && new (await import('./service/service.ts')).ServiceClient({ node, config, log })
        return new Sidecar({
          node,
          config,
          log,
          service,
          createApi: service ? () => service.api : await loadApi(config.client),
          onEnd: end => exitWithClient(node, config, end, log),
        })
      },
    },
    node,
  )
