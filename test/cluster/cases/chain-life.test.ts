// Changes of the validators, a jump of the time and an upgrade, on a Testnet that kubectl has applied.
// @module-tag full
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { $ } from 'zx'
import { judge } from '../../../chaos/verdict/judge.ts'
import { lifeFaults, lifeStory, lifeTestnet } from '../../clients/chain-life.ts'
import { commandLine } from '../../local/command-line.ts'
import { findingIn } from '../../support/findings.ts'
import { installed } from '../chart.ts'
import { loadFiles } from '../client-image.ts'
import { Experiments } from '../experiments.ts'
import { TestNamespace } from '../testnets.ts'
import { given, notOurMachines } from '../under-test.ts'

const PREVIOUS = 'trellis.test/life:previous'
const NEXT = 'trellis.test/life:next'

/** Loads an image that contains only its name. */
const loadImage = (image: string) =>
  loadFiles(image, '/none', async root => {
    await mkdir(root)
    await writeFile(join(root, 'image-name'), image)
  })

test.skipIf(notOurMachines)(
  'a node joins the set, loses its pod after a jump, and syncs through both releases',
  async () => {
    await Promise.all([installed(), loadImage(PREVIOUS), loadImage(NEXT)])
    const space = await TestNamespace.create('chain-life')
    onTestFinished(() => space.remove())
    const cli = commandLine()
    onTestFinished(() => cli.remove())
    const file = cli.file('testnet.yaml', lifeTestnet(cli.folder, PREVIOUS, NEXT))
    const { stdout: input } = await cli.run('plan', file, '--resolved')
    await $({ input, quiet: true })`${given.kubectl} --kubeconfig ${given.kubeconfig} apply -n ${space.name} -f -`
    const testnet = space.running('net')
    await testnet.untilReady(180_000)
    const experiments = new Experiments(testnet)

    // The new pod has no data, so it can learn of the jump only from the operator.
    await experiments.apply('life', { faults: lifeFaults({ how: 'pod' }) })
    const { phase, message } = await experiments.untilOver('life', 400_000)
    expect(phase, message).toBe('Passed')
    const verdict = judge(await experiments.record('life'))
    expect(findingIn(verdict, 'effect').value).toMatch(lifeStory)
    for (const image of [PREVIOUS, NEXT])
      expect(verdict.images).toContainEqual(
        expect.objectContaining({ image: expect.stringContaining(image), users: expect.arrayContaining(['full-0']) }),
      )
  },
)
