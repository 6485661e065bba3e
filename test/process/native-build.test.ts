// The committed build of the native tracer, and under sanitizers the parts that native-disk.test.ts and native-clock.test.ts leave out.
import { execFile, spawn } from 'node:child_process'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { describe, expect, onTestFinished, test } from 'vitest'
import { nativeBuild } from '../../foundation/programs/native-program.ts'
import built from '../../native/build.json' with { type: 'json' }
import { TracerPrograms } from '../../runtime/supervisor/tracer-programs.ts'
import { compileTracer, tracerTargets } from '../../tools/native-compiler.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { sanitizedTracer } from '../support/sanitized-tracer.ts'

const tracer = sanitizedTracer()
if ('problem' in tracer) console.log(`skipped: ${tracer.problem}`)
const program = 'program' in tracer ? tracer.program : ''

function temporaryFile(name: string): string {
  const { root, remove } = temporaryRoot()
  onTestFinished(remove)
  return join(root, name)
}

describe.skipIf('problem' in tracer)('the native tracer', () => {
  test.each(Object.entries(tracerTargets))(
    'compiles to the committed bytes for %s',
    { tags: 'full' },
    (arch, target) => {
      const file = temporaryFile('tracer')
      compileTracer(target, file)
      expect(built, 'run `node tools/build-native.ts`').toHaveProperty(arch, hash('sha256', readFileSync(file)))
    },
  )

  test('gives a script without #! to the shell, also when it is built with musl', async () => {
    const script = temporaryFile('script')
    writeFileSync(script, 'echo "$2"', { mode: 0o755 })
    expect((await promisify(execFile)(nativeBuild(), ['above', script, 'a', 'b c'])).stdout).toBe('b c\n')
  })

  test('starts a program for its supervisor, ignores malformed requests, and ends with its supervisor', async () => {
    const parent = spawn(program, ['parent'], { stdio: Array(5).fill('pipe') })
    onTestFinished(() => void parent.kill('SIGKILL'))
    const channel = parent.stdio[3] as Duplex
    const errors = text(parent.stderr!)
    for (const words of ['', '1\0x', '1\0', '1|0||', '1|0||1|A=1|', '1|0||-1|true|']) {
      const request = Buffer.from(`||||${words}`.replaceAll('|', '\0'))
      request.writeUInt32LE(request.length - 4)
      channel.write(request)
    }
    const defects: unknown[] = []
    const programs = new TracerPrograms(
      channel,
      async () => {},
      error => defects.push(error),
    )
    const options = { cwd: '/', env: { PATH: process.env.PATH, CODE: '7' }, hasInput: true }
    const child = programs.spawn(['sh', '-c', 'cat > /dev/stdout; pwd; ls /proc/$$/fd; exit $CODE'], options)
    child.stdin!.end('input\n')
    expect(await Promise.all([text(child.stdout), once(child, 'exit')])).toEqual(['input\n/\n0\n1\n2\n', [7, null]])
    await expect(once(programs.spawn(['no-such-program'], options), 'exit')).rejects.toThrow('ENOENT')
    const echo = programs.spawn(['echo'], options).once('exit', () => expect.unreachable())
    echo.stdout.on('data', () => expect.unreachable())
    await expect.poll(() => defects).toHaveLength(2)
    const sleeper = programs.spawn(['sleep', '600'], options)
    await once(sleeper, 'spawn')
    channel.destroy()
    expect([await text(sleeper.stdout), await errors]).toEqual(['', ''])
  })
})
