// Two small chains by `kubectl apply`, of which one depends on the other.
// @module-tag full

import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { $ } from 'zx'
import { twoChainsFile } from '../../clients/several-testnets.ts'
import { enginePrograms } from '../../containers/engines.ts'
import { requireFound } from '../../containers/images.ts'
import { commandLine } from '../../local/command-line.ts'
import { installed } from '../chart.ts'
import { loadFiles } from '../client-image.ts'
import { Experiments } from '../experiments.ts'
import { TestNamespace } from '../testnets.ts'
import { given, notOurMachines } from '../under-test.ts'

const IMAGE = 'trellis.test/shell:built'

async function addShell(root: string): Promise<void> {
  const { debian } = requireFound(await enginePrograms())
  for (const name of ['sh', 'cat']) await cp(join(debian, 'bin/busybox'), join(root, 'usr/bin', name))
}

test.skipIf(notOurMachines)(
  'a chain starts after the one that it uses, and the run of a matrix cuts their link and checks their bridge',
  async () => {
    await Promise.all([installed(), loadFiles(IMAGE, '/usr/bin/sh', addShell)])
    const space = await TestNamespace.create('several')
    const cli = commandLine()
    onTestFinished(() => space.remove().finally(cli.remove))
    const { stdout: input } = await cli.run('plan', twoChainsFile(cli, IMAGE), '--resolved')
    await $({ input, quiet: true })`${given.kubectl} --kubeconfig ${given.kubeconfig} -n ${space.name} apply -f -`
    const chaos = new Experiments(space.running('net'))
    await chaos.apply('cut', {
      steadyState: { samples: 2 },
      faults: [{ name: 'cut', duration: '1s', link: { to: 'base' } }],
      variations: { 'faults.cut.duration': ['2s'] },
      heal: { observe: '1s' },
    })
    const matrix = await chaos.untilOver('cut', 400_000)
    expect(matrix.runs?.made, matrix.message).toBe(1)
    const { phase, message } = await chaos.untilOver('cut-1')
    expect(`${phase}: ${message}`).toMatch(/^Passed: .* transfers .* arrived once/)
    expect((await chaos.record('cut-1')).experiment.faults).toMatchObject([{ durationMs: 2_000 }])
  },
)
