import { spawn } from 'node:child_process'
import { expect, test } from 'vitest'
import { ProgramLife } from './program-life.ts'

async function reasonOf(script: string): Promise<string> {
  const child = spawn('sh', ['-c', script])
  const life = new ProgramLife(child, { name: undefined, write() {}, stream: undefined, isCleanCode: () => false })
  const [end] = await Promise.all([life.ended, life.closed])
  return life.describe(end).reason
}

const STACKS = `yes 'main.worker()' | head -n 20000`

test.each(['fatal error: concurrent map writes', 'SIGSEGV: segmentation violation', 'panic: close of closed channel'])(
  'the reason of an exit is `%s`, however many stacks follow it',
  async line => {
    expect(await reasonOf(`echo '${line}'; ${STACKS}; exit 2`)).toBe(`ended with exit code 2: ${line}`)
  },
)

test('the fatal error of a helper is not the reason of a later exit', async () => {
  const helper = `echo 'fatal error: concurrent map writes'; ${STACKS}`
  const client = `yes 'committed a block' | head -n 30; echo 'the watchdog has fired'; exit 1`
  expect(await reasonOf(`${helper}; ${client}`)).toBe('ended with exit code 1: the watchdog has fired')
})
