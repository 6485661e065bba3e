import { companionConfigSchema, companionRosterSchema } from '../../api/companion-config.ts'
import type { NodeProcess } from '../../runtime/node-process.ts'
import { runProcess } from '../../runtime/run-process.ts'
import { Companion } from './companion.ts'
import { exitWithClient } from './exit.ts'
import { loadApi } from './load-api.ts'

/** Runs the companion of a node until the node exits. */
export const runCompanion = (node: NodeProcess): void =>
  runProcess(
    {
      schema: companionConfigSchema,
      roster: companionRosterSchema,
      create: async (config, log) =>
        new Companion({
          node,
          config,
          log,
          createApi: await loadApi(config.client),
          onEnd: end => exitWithClient(node, config.client.name, end, log),
        }),
    },
    node,
  )
