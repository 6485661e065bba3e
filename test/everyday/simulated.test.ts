// One simulated run. test/process/simulated-*.test.ts have the rest.
import { resolve } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { commandLine } from '../local/command-line.ts'

test('the first example passes in virtual time', async () => {
  const cli = commandLine()
  onTestFinished(() => cli.remove())
  const { code, stdout, stderr } = await cli.run(
    'chaos',
    'run',
    resolve('examples/partition-halves.yaml'),
    '--simulated',
  )
  expect(code, stdout + stderr).toBe(0)
  expect(stdout).toContain('fidelity: simulated')
})
