// The program of the agent's container. With `--remove NAME` it runs on the user's machine instead, after a supervisor was killed
// while it started that container. An agent that was created and never started cannot remove itself.
import { pause } from '../../../foundation/async/pause.ts'
import { connectEngine } from '../engine.ts'

const MAX_TRIES = 20
const RETRY_MS = 1_000

if (process.argv[2] === '--remove') {
  const agent = (await connectEngine()).docker.getContainer(process.argv[3]!)
  // The engine may still be creating it.
  for (let tries = 0; tries < MAX_TRIES; tries++)
    await agent.remove({ force: true, v: true }).then(
      () => process.exit(),
      () => pause(RETRY_MS),
    )
} else await import('./serve.ts')
