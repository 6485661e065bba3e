// A companion process: `node main.ts --config FILE...`. Its client runs in the same process group.
// Exit codes: those of a node, and 3 when the client cannot be started, 1 when it ended.
import { companionConfigSchema, companionRosterSchema } from '../../api/companion-config.ts'
import { restartWithHelper } from '../../node/machine/native.ts'
import { runProcess } from '../../node/run-process.ts'
import { Companion } from './companion.ts'
import { exitWithClient } from './exit.ts'
import { installCompanion } from './install.ts'
import { loadApi } from './load-api.ts'

const [first, folder] = process.argv.slice(2)
if (first === '--install' && folder !== undefined) installCompanion(folder)
else {
  restartWithHelper('above')
  runProcess({
    schema: companionConfigSchema,
    roster: companionRosterSchema,
    create: async (config, log) =>
      new Companion({
        config,
        log,
        createApi: await loadApi(config.client),
        write: output => process.stdout.write(output),
        onEnd: end => exitWithClient(config.client.name, end, log),
      }),
  })
}
