import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

/** In a process of its own, because the simulator replaces its globals. */
async function reportOf(code: string): Promise<string> {
  const program = `import './globals.ts'
    import crypto from 'node:crypto'
    import fs from 'node:fs'
    import timers from 'node:timers'
    import zlib from 'node:zlib'
    import { guardAgainstRealWorld } from './guard.ts'
    guardAgainstRealWorld(error => { fs.writeSync(1, error.message); process.exit() })
    function culprit() { ${code} }
    culprit()`
  const args = ['--input-type=module', '--eval', program]
  return (await promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname })).stdout
}

test.each([
  ['timers.setTimeout(() => {}, 1)', /used a real timer .*at culprit/s],
  ['crypto.generateKeyPairSync("ed25519")', /used a real random number .*at culprit/s],
  ['fs.stat(".", () => {})', /used a real file .*at culprit/s],
  ['crypto.pbkdf2("a", "b", 1, 8, "sha256", () => {})', /used a real thread/],
  ['zlib.gzip("a", () => {})', /used a real thread/],
  [
    'setTimeout(() => {}, 1); crypto.randomBytes(8); zlib.gzipSync("a"); crypto.pbkdf2Sync("a", "b", 1, 8, "sha256")',
    /^$/,
  ],
])('%s is reported as %s', async (code, report) => {
  expect(await reportOf(code)).toMatch(report)
})
