// Both ends of api/control/exec-route.ts, with real processes.
import { expect, onTestFinished, test } from 'vitest'
import { remoteExec } from '../../chaos/target/remote-exec.ts'
import { isProcessRunning } from '../../foundation/process/process-usage.ts'
import { startAdminServer } from '../../runtime/http/admin.ts'
import { execRoute } from '../../runtime/http/exec-route.ts'
import { spawnChild } from '../../runtime/node-child.ts'

const sh = (script: string) => ['sh', '-c', script]
/** Prints the pid of a process in a session of its own, whose parent has ended. */
const DAEMON = "(setsid sh -c 'echo $$; exec sleep 600' &) | head -n 1"
const expectGone = (pid: string) => {
  expect(pid).toMatch(/^\d+\n$/)
  return expect.poll(() => isProcessRunning(Number(pid)), { timeout: 20_000 }).toBe(false)
}

async function serve({ adminToken = 'right', oomKills = (): number => 0 } = {}) {
  const routes = execRoute({ spawn: (words, env) => spawnChild(words, { env }), oomKills })
  const server = await startAdminServer({ host: '127.0.0.1', port: 0, token: 'right', routes, onDefect: console.error })
  onTestFinished(server.close)
  return { server, exec: remoteExec({ adminUrl: `http://127.0.0.1:${server.port}`, adminToken }) }
}

test('returns the exit and both outputs of a command with variables', async () => {
  const { exec } = await serve()
  const result = await exec(sh('cat; printf "$A"; echo no >&2; exit 3'), { env: { A: 'ä $b' } })
  expect(result).toEqual({ exit: { code: 3, signal: null }, stdout: 'ä $b', stderr: 'no\n' })
})

test('passes on a long output completely, and merges only whole lines', async () => {
  const { exec } = await serve()
  let all = ''
  const script = 'yes output | head -n 300000 & yes errors | head -n 300000 >&2; wait'
  const { stdout } = await exec(sh(script), { mergesOutput: true, onOutput: text => (all += text) })
  expect(all.match(/^(output|errors)$/gm)?.length).toBe(600_000)
  expect(stdout.length).toBeLessThan(200_000)
})

test('rejects for a missing program, a wrong token, and a kill for memory', async () => {
  let kills = 0
  await expect((await serve()).exec(['/no-such-program'])).rejects.toThrow('ENOENT')
  await expect((await serve({ adminToken: 'wrong' })).exec(['true'])).rejects.toThrow('token')
  await expect((await serve({ oomKills: () => kills++ })).exec(['false'])).rejects.toThrow('out of memory')
})

test('tells a timeout from the loss of the place', async () => {
  const { exec, server } = await serve()
  expect(await exec(['sleep', '600'], { timeoutMs: 50 })).toEqual({ stdout: '', stderr: '' })
  await expect(exec(['sleep', '600'], { onStart: () => void server.close() })).rejects.toThrow()
})

test.runIf(process.platform === 'linux')(
  'leaves no process when the command ends, or its caller goes away',
  async () => {
    const { exec } = await serve()
    await expectGone((await exec(sh(DAEMON))).stdout)
    const stop = new AbortController()
    const aborted = await exec(sh(`${DAEMON}; sleep 600`), { signal: stop.signal, onOutput: () => stop.abort() })
    expect(aborted.exit).toBeUndefined()
    await expectGone(aborted.stdout)
  },
)
