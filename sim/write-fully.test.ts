import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

test('writes more than a pipe holds, as the progress of a hundred nodes is', async () => {
  // The use of process.stdout makes the pipe non-blocking.
  const program = `import { writeFully } from './write-fully.ts'
    writeFully(process.stdout.fd, 'x'.repeat(1_000_000))`
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program], {
    cwd: import.meta.dirname,
  })
  expect(stdout.length).toBe(1_000_000)
})
