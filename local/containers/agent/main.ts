// The entry point of the engine agent, Trellis' helper container in Docker or Podman. serve.ts has its main loop. With
// `--remove LABELS` it runs on the user's machine instead, and removes the container of an engine agent. That is needed
// if the testnet supervisor is killed between creating and starting the container, which then cannot remove itself.

import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { connectEngine } from '../engine.ts'
import { labelFilters, removeContainer } from '../labels.ts'

const MAX_TRIES = 20
const RETRY_MS = 1_000

if (process.argv[2] === '--remove') {
  const { docker } = await connectEngine()
  const filters = labelFilters(JSON.parse(required(process.argv[3], 'the labels after --remove')))
  // The engine may still be creating the container.
  for (let tries = 0; tries < MAX_TRIES; tries++, await pause(RETRY_MS)) {
    const [agent] = await docker.listContainers({ all: true, filters }).catch(() => [])
    if (agent) await removeContainer(docker.getContainer(agent.Id)).then(() => process.exit(), console.error)
  }
} else await import('./serve.ts')
