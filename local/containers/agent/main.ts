// The entry point of the engine agent, Trellis' helper container in Docker or Podman. serve.ts has its main loop. With
// `--remove NAME` it runs on the user's machine instead, and removes the container of an engine agent. That is needed
// if the testnet supervisor is killed between creating and starting the container, which then cannot remove itself.

import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { connectEngine } from '../engine.ts'

const MAX_TRIES = 20
const RETRY_MS = 1_000

if (process.argv[2] === '--remove') {
  const agent = (await connectEngine()).docker.getContainer(required(process.argv[3], 'the name after --remove'))
  // The engine may still be creating the container.
  for (let tries = 0; tries < MAX_TRIES; tries++)
    await agent.remove({ force: true, v: true }).then(
      () => process.exit(),
      () => pause(RETRY_MS),
    )
} else await import('./serve.ts')
