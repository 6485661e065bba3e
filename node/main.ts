// The entry point of a node's process: `node main.ts --config FILE...`.

import { restartWithTracer } from '../runtime/host/native.ts'
import { becomeSupervisor } from '../runtime/supervisor/become-supervisor.ts'
import { adaptHeapToLoad } from './heap-policy.ts'

becomeSupervisor()
restartWithTracer('beside')
const countTransactions = adaptHeapToLoad()
const { nodeConfigSchema, rosterSchema } = await import('../api/configs/node-config.ts')
const { Node } = await import('./node.ts')
const { runProcess } = await import('../runtime/run-process.ts')

runProcess({
  schema: nodeConfigSchema,
  roster: rosterSchema,
  async create(config, log) {
    if (config.role === 'attacker') return new (await import('./attacker/attacker.ts')).Attacker(config, log)
    const node = new Node(config, log)
    node.events.subscribe(({ event }) => event.kind === 'block' && countTransactions(event.transactions))
    return node
  },
})
