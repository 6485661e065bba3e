// The process of a node with an execution client: `node main.ts --config FILE...`. The client runs in the same process
// group. The exit codes are those of a node, plus 3 if the client cannot be started and 1 if it has ended.

import { executionConfigSchema } from '../../../api/configs/execution-config.ts'
import { sidecarRosterSchema } from '../../../api/configs/sidecar-config.ts'
import { adaptHeapToLoad } from '../../../node/heap-policy.ts'
import { restartWithTracer } from '../../../runtime/host/native.ts'
import { runProcess } from '../../../runtime/run-process.ts'
import { becomeSupervisor } from '../../../runtime/supervisor/become-supervisor.ts'
import { clientReportFile } from '../../../runtime/supervisor/container.ts'
import { reportEnd } from '../../sidecar/exit.ts'
import { withPodAddresses } from '../../sidecar/network/pod-addresses.ts'
import { ExecutionNode } from './execution-node.ts'
import { installNode } from './install.ts'

const [first, folder] = process.argv.slice(2)
if (first === '--install' && folder !== undefined) installNode(folder)
else {
  becomeSupervisor()
  restartWithTracer('above')
  adaptHeapToLoad()
  runProcess({
    schema: executionConfigSchema,
    complete: async merged => (await import('../../../testnet/configs/client-launch.ts')).launchedLayer(merged),
    roster: sidecarRosterSchema,
    create: async (config, log) =>
      new ExecutionNode({
        config: await withPodAddresses(config, log),
        log,
        onEnd: end => {
          const [code, report] = reportEnd(config, end, log)
          clientReportFile(config.dataDir).write(report)
          return process.exit(code)
        },
      }),
  })
}
