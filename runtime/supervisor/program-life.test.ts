import { spawn } from 'node:child_process'
import { expect, test } from 'vitest'
import { ProgramLife } from './program-life.ts'

test.each(['fatal error: concurrent map writes', 'SIGSEGV: segmentation violation'])(
  'the reason of an exit is `%s`, however many stacks follow it',
  async line => {
    const child = spawn('sh', ['-c', `echo '${line}'; yes 'main.worker()' | head -n 20000; exit 2`])
    const life = new ProgramLife(child, { name: undefined, write() {}, stream: undefined, isCleanCode: () => false })
    const [end] = await Promise.all([life.ended, life.closed])
    expect(life.describe(end).reason).toBe(`ended with exit code 2: ${line}`)
  },
)
