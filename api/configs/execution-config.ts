// The configuration of a node with an execution client: written by the testnet supervisor or the operator, read by
// clients/ethereum/execution/main.ts.
import { z } from 'zod'
import { nodeConfigSchema } from './node-config.ts'
import { sidecarConfigSchema } from './sidecar-config.ts'

export const executionConfigSchema = nodeConfigSchema.extend({
  client: sidecarConfigSchema.shape.client,
  coverage: sidecarConfigSchema.shape.coverage,
  /** The absolute path of the folder with the client's data and configuration. */
  clientDir: z.string(),
  /** The height of the client's last fork, where the calendar has its forks at heights. */
  lastForkHeight: z.int().min(1).optional(),
  /** Every node of the testnet; `p2p` is the port at which it takes connections for its client. */
  nodes: sidecarConfigSchema.shape.nodes,
})
export type ExecutionConfig = z.infer<typeof executionConfigSchema>
