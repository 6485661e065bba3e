// The contract for images, in real Docker.
// @module-tag full
// @module-tag judging

import { describe } from 'vitest'
import { siteContract } from './contract.ts'
import { image, lacksDocker, openDocker, otherBuild, spareFile } from './docker.ts'
import { smallTestnet } from './site.ts'

describe.skipIf(lacksDocker)('images', () => {
  siteContract('image', async cleanUp => ({
    ...smallTestnet({ protocol: 'cometbft' }, { image }),
    cli: await openDocker(cleanUp),
    otherBuild,
    spareFile,
  }))
})
