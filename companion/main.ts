// A companion process: `node main.ts --config FILE...`. Its client runs in the same process group.
// Exit codes: those of a node, and 3 when the client cannot be started, 1 when it ended.
import { companionConfigSchema, companionRosterSchema } from '../api/companion-config.ts'
import { runProcess } from '../node/run-process.ts'
import { Companion } from './companion.ts'
import { exitWithClient } from './exit.ts'
import { install } from './install.ts'

const [first, folder] = process.argv.slice(2)
if (first === '--install' && folder !== undefined) install(folder, ['companion.js'])
else
  runProcess({
    schema: companionConfigSchema,
    roster: companionRosterSchema,
    create: (config, log) =>
      new Companion({
        config,
        log,
        write: output => process.stdout.write(output),
        onEnd: end => exitWithClient(config.client.name, end, log),
      }),
  })
