// The only program of Trellis in a pod of steps and checks. `command-server.js --install FOLDER` copies this program
// and Node.js into the folder. `command-server.js DIGEST` runs commands for the runner. It gets only the digest of the
// runner's token, so that the pod contains no credential.
import { copyFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { listen } from '../../../foundation/net/http-listener.ts'
import { copyNodeJs } from '../../../foundation/programs/copy-nodejs.ts'
import { answerErrors, createApp } from '../../../runtime/http/app.ts'
import { digestAuthorizer } from '../../../runtime/http/authorization.ts'
import { execRoute } from '../../../runtime/http/exec-route.ts'
import { spawnChild } from '../../../runtime/node-child.ts'
import { oomKills } from '../../../runtime/supervisor/memory.ts'
import { COMMAND_PORT } from '../../chaos/names.ts'

async function serve(digest: string): Promise<void> {
  const authorize = digestAuthorizer(digest)
  const app = createApp()
  app.use((request, _response, next) => {
    authorize(request)
    next()
  })
  app.use(execRoute({ spawn: (words, env) => spawnChild(words, { env, detached: true }), oomKills }))
  await listen(answerErrors(app, { onDefect: console.error }), { port: COMMAND_PORT })
}

const [first = '', folder = ''] = process.argv.slice(2)
if (first === '--install') {
  copyNodeJs(folder)
  copyFileSync(import.meta.filename, join(folder, basename(import.meta.filename)))
} else await serve(first)
