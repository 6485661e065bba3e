// The process of a node with an execution client: `node main.ts --config FILE...`. The client runs in the same process group.
// Exit codes: those of a companion.

import { companionRosterSchema } from '../../api/companion-config.ts'
import { executionConfigSchema } from '../../api/execution-config.ts'
import { adaptHeapToWorkload } from '../../node/heap-policy.ts'
import { restartWithHelper } from '../../runtime/host/native.ts'
import { thisProcess } from '../../runtime/node-process.ts'
import { runProcess } from '../../runtime/run-process.ts'
import { exitWithClient } from '../companion/exit.ts'
import { ExecutionNode } from './execution-node.ts'
import { installNode } from './install.ts'

const [first, folder] = process.argv.slice(2)
if (first === '--install' && folder !== undefined) installNode(folder)
else {
  restartWithHelper('above')
  adaptHeapToWorkload()
  runProcess(
    {
      schema: executionConfigSchema,
      roster: companionRosterSchema,
      create: (config, log) =>
        new ExecutionNode({
          config,
          log,
          write: thisProcess.write,
          onEnd: end => exitWithClient(process, config.client.name, end, log),
        }),
    },
    thisProcess,
  )
}
