import { expect, test } from 'vitest'
import { $ } from 'zx'
import { withTimeLimit } from './build-cache.ts'

const build = (maxMs: number, script: string) =>
  withTimeLimit(maxMs, () => $({ quiet: true, timeout: maxMs })`sh -c ${script}`)

test('a build that runs into its time limit says so', async () => {
  await expect(build(600, 'echo compiling; exec sleep 20')).rejects.toThrow('it was stopped after 0.01 minutes')
})

test('a build that fails earlier shows its output', async () => {
  await expect(build(60_000, 'echo no such module >&2; exit 1')).rejects.toThrow('no such module')
})
