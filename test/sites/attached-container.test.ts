// The contract for containers that already run, in real Docker.
// @module-tag full
// @module-tag judging

import { describe } from 'vitest'
import { $ } from 'zx'
import { siteContract } from './contract.ts'
import { lacksDocker, openDocker, project, selecting } from './docker.ts'
import { attachedChain } from './site.ts'

describe.skipIf(lacksDocker)('containers that already run', () => {
  siteContract('attachedContainer', async cleanUp => {
    const cli = await openDocker(cleanUp)
    const env = { ...process.env, ...cli.env }
    await $({ env, input: JSON.stringify(project), quiet: true })`docker compose -f - up -d`
    const victims = ['own-node1-1', 'own-node2-1'] as const
    const spec = { ...selecting('names', ['own-node0-1', ...victims]), chain: attachedChain }
    return { cli, spec, victims, versionCommand: ['cometbft', 'version'] }
  })
})
