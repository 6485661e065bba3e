import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { commandEndOf } from '../chaos/target/command-end.ts'
import { findByArgument } from '../test/support/find-processes.ts'
import { execHere } from './exec.ts'

const never = new AbortController().signal
const run = (words: string[], signal = never) =>
  execHere(process.env)(words, { signal, mergesOutput: true }).then(commandEndOf)

test.each<[string[], object]>([
  [['sh', '-c', 'echo out; echo err >&2; echo "$0"; exit 3', 'a $b'], { exitCode: 3, output: 'out\nerr\na $b\n' }],
  [['sh', '-c', 'cat; true & wait'], { exitCode: 0, output: '' }],
  [['./no-such-program'], { exitCode: 127, output: expect.stringContaining('no-such-program') }],
  [['sh', '-c', 'kill 0'], { problem: 'was ended by SIGTERM', output: '' }],
])('%j ends as %j', async (words, end) => {
  expect(await run(words)).toEqual(end)
})

test('keeps only the end of a long output, from the start of a line', async () => {
  const { output } = await run(['sh', '-c', 'yes 123456 | head -n 500000; echo last'])
  expect(output.length).toBeLessThan(200_000)
  expect(output).toMatch(/^(123456\n)+last\n$/)
})

describe.runIf(process.platform === 'linux')('no process is left, not even one in a session of its own,', () => {
  function tree(last: string) {
    const mark = randomUUID()
    const child = `sh -c 'trap "" TERM; while sleep 1; do :; done' ${mark}-$1`
    const script = `set 1; ${child} & set 2; setsid ${child} & set 3; env -i ${child} & ${last}`
    const count = () => findByArgument(argument => new RegExp(`^${mark}-\\d$`).test(argument)).length
    const until = (processes: number) => vi.waitFor(() => expect(count()).toBe(processes), 20_000)
    return { words: ['sh', '-c', script], until }
  }

  test('when the command is aborted', async () => {
    const { words, until } = tree('echo begun; wait')
    const stop = new AbortController()
    const ended = run(words, stop.signal)
    await until(3)
    stop.abort()
    expect(await ended).toEqual({ output: 'begun\n' })
    await until(0)
  })

  test('when the command ends', async () => {
    const { words, until } = tree('exit 0')
    expect(await run(words)).toEqual({ exitCode: 0, output: '' })
    await until(0)
  })

  test('when the runner is killed', async () => {
    const { words, until } = tree('wait')
    const program = `const { execHere } = await import(${JSON.stringify(`${import.meta.dirname}/exec.ts`)})
      await execHere(process.env)(${JSON.stringify(words)})`
    const runner = spawn(process.execPath, ['--input-type=module', '--eval', program], { stdio: 'inherit' })
    onTestFinished(() => void runner.kill())
    await until(3)
    runner.kill('SIGKILL')
    await until(0)
  })
})
