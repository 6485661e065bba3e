// The contract for images, in real Docker.
// @module-tag full
// @module-tag judging

import { describe } from 'vitest'
import { siteContract } from './contract.ts'
import { image, lacksDocker, openDocker, otherBuild, spareFile } from './docker.ts'
import { smallTestnet } from './site.ts'

describe.skipIf(lacksDocker)('images', () => {
  siteContract('image', async cleanUp => ({
    // Each fault waits until its node has caught up. On a busy machine a traced node in a container takes only half a
    // block a second, so with a block every second it fell a hundred blocks behind the validator.
    ...smallTestnet({ protocol: 'cometbft', blockInterval: '1500ms' }, { image }),
    cli: await openDocker(cleanUp),
    otherBuild,
    spareFile,
  }))
})
