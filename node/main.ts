// A node process: `node main.ts --config FILE...`.
import { nodeConfigSchema, rosterSchema } from '../api/node-config.ts'
import { Node } from './node.ts'
import { runProcess } from './run-process.ts'

runProcess({
  schema: nodeConfigSchema,
  roster: rosterSchema,
  create: async (config, log) =>
    config.role === 'attacker'
      ? new (await import('./attacker/attacker.ts')).Attacker(config, log)
      : new Node(config, log),
})
