// A node process: `node main.ts --config FILE...`.
import { setFlagsFromString } from 'node:v8'
import { nodeConfigSchema, rosterSchema } from '../api/node-config.ts'
import { Node } from './node.ts'
import { runProcess } from './run-process.ts'

// With much free memory V8 lets the heap grow to four times what is in use before it collects. NODE_OPTIONS refuses this flag.
setFlagsFromString('--heap-growing-percent=30')

runProcess({
  schema: nodeConfigSchema,
  roster: rosterSchema,
  create: async (config, log) =>
    config.role === 'attacker'
      ? new (await import('./attacker/attacker.ts')).Attacker(config, log)
      : new Node(config, log),
})
