// Runs the commands of a bridge in its pod, for the runner of an experiment.

import express, { Router } from 'express'
import { z } from 'zod'
import { BRIDGE_COMMAND_ROUTE } from '../../../api/bridge.ts'
import type { SidecarConfig } from '../../../api/sidecar-config.ts'
import { exemptFromFaults } from '../../../runtime/host/native.ts'
import { HttpError } from '../../../runtime/http/errors.ts'
import type { NodeProcess } from '../../../runtime/node-process.ts'
import { bridgeOutput } from '../../checks/bridge-output.ts'
import { clientEnvironment } from '../../presets/environment.ts'

const MAX_BODY_BYTES = 2 * 1_024 ** 2
const orderSchema = z.object({ words: z.array(z.string()).min(1), variables: z.record(z.string(), z.string()) })

/** Returns the route, which answers with the command's `output` or its `failure`. A port without a token does not get it. */
export function bridgeCommandRoute(
  node: Pick<NodeProcess, 'spawn'>,
  { adminToken, dataDir, client }: SidecarConfig,
): Router {
  if (adminToken === undefined) return Router()
  return Router().post(BRIDGE_COMMAND_ROUTE, express.json({ limit: MAX_BODY_BYTES }), async (request, response) => {
    const { words, variables } = orderSchema.safeParse(request.body).data ?? {}
    if (!words) throw new HttpError('bad-request', 'body: expected `words` and `variables`', 'body')
    const env = { ...clientEnvironment(dataDir, client), ...exemptFromFaults, ...variables }
    const printed = bridgeOutput(node.spawn(words, { cwd: dataDir, env }), { words, env, leadsGroup: false })
    response.json(
      await printed.then(
        output => ({ output }),
        (error: Error) => ({ failure: error.message }),
      ),
    )
  })
}
