// @module-tag full
// @module-tag judging
// Changes of the validators, a jump of the time and an upgrade in real Docker.
import { expect, onTestFinished, test } from 'vitest'
import { lifeFaults, lifeStory, lifeTestnet } from '../clients/chain-life.ts'
import { expectVerdict } from '../clients/experiment.ts'
import { commandLine } from '../local/command-line.ts'
import { enginePrograms, startEngine } from './engines.ts'
import { makeImage } from './images.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)

test.skipIf('missing' in programs)(
  'a node joins the set, crashes after a jump of the time, and syncs through both releases after a wipe',
  async () => {
    const own = await startEngine()
    const cli = commandLine(own.env)
    onTestFinished(() => cli.remove().finally(own.stop))
    const previous = await makeImage(own.engine, 'previous', { base: 'debian' })
    const next = await makeImage(own.engine, 'next', { base: 'debian', changes: ['ENV RELEASE=2'] })
    await cli.up(lifeTestnet(cli.folder, previous, next))
    const { finding, images } = await expectVerdict(cli, 'passed', { faults: lifeFaults({}) })
    expect(finding('effect').value).toMatch(lifeStory)
    for (const image of [previous, next])
      expect(images).toContainEqual(expect.objectContaining({ image, users: expect.arrayContaining(['full-0']) }))
  },
  600_000,
)
