// The contract for a Compose project, in real Docker.
// @module-tag full
// @module-tag judging

import { describe } from 'vitest'
import { siteContract } from './contract.ts'
import { lacksDocker, openDocker, otherBuild, ownArguments, project, selecting, spareFile } from './docker.ts'

describe.skipIf(lacksDocker)('a Compose project', () => {
  siteContract('compose', async cleanUp => {
    const cli = await openDocker(cleanUp)
    const spec = {
      ...selecting('services', ['node0', 'node1', 'node2'], { dataPaths: ['/cometbft/{name}'] }),
      compose: { files: [cli.file('compose.yaml', JSON.stringify(project))] },
      chaos: { watchWrites: true, coverage: true },
    }
    return { cli, spec, victims: ['node1', 'node2'], otherBuild, ownArguments, spareFile }
  })
})
