// @module-tag full
// @module-tag judging
// Two releases as images in real Docker, with a script that is copied into both.
import { expect, onTestFinished, test } from 'vitest'
import { expectVerdict } from '../clients/experiment.ts'
import { twoReleasesTestnet, upgradeAndWipe } from '../clients/two-releases.ts'
import { commandLine } from '../local/command-line.ts'
import { enginePrograms, startEngine } from './engines.ts'
import { makeImage } from './images.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)

test.skipIf('missing' in programs)(
  'a wiped node returns to the image of the previous release, and gets the next one at its halt',
  async () => {
    const own = await startEngine()
    const cli = commandLine(own.env)
    onTestFinished(() => cli.remove().finally(own.stop))
    const previous = await makeImage(own.engine, 'previous', { base: 'debian' })
    const next = await makeImage(own.engine, 'next', { base: 'debian', changes: ['ENV RELEASE=2'] })
    await cli.up(twoReleasesTestnet(cli, { image: previous }, { image: next }))
    const { finding, images } = await expectVerdict(cli, 'passed', { faults: upgradeAndWipe })
    expect(finding('effect').value).toMatch(/wipe of full-0.*; full-0 halted at height \d+, and went on/)
    for (const image of [previous, next])
      expect(images).toContainEqual(expect.objectContaining({ image, users: expect.arrayContaining(['full-0']) }))
  },
  400_000,
)
