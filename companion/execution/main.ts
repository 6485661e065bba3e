// The process of a node with an execution client: `node main.ts --config FILE...`. The client runs in the same process group.
// Exit codes: those of a companion.
import { executionConfigSchema } from '../../api/execution-config.ts'
import { rosterSchema } from '../../api/node-config.ts'
import { runProcess } from '../../node/run-process.ts'
import { exitWithClient } from '../exit.ts'
import { ExecutionNode } from './execution-node.ts'

runProcess({
  schema: executionConfigSchema,
  roster: rosterSchema,
  create: (config, log) =>
    new ExecutionNode({
      config,
      log,
      write: output => process.stdout.write(output),
      onEnd: end => exitWithClient(config.client.name, end, log),
    }),
})
