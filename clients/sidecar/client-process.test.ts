import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, type TestContext, test } from 'vitest'
import { execSettings } from '../../api/client/exec.ts'
import type { ClientConfig } from '../../api/configs/sidecar-config.ts'
import { WIPE_FILE } from '../../api/control/wipe.ts'
import { isCrash } from '../../api/observing/node-exit.ts'
import { thisProcess } from '../../runtime/node-process.ts'
import type { ClientEnd } from '../../runtime/supervisor/node-programs.ts'
import { ClientProcess } from './client-process.ts'

const sh = (script: string): string[] => ['sh', '-c', script]
/** Does this at SIGTERM. */
const atTerm = (action: string): string => `trap '${action}' TERM; echo ready; while :; do sleep 0.05; done`

/** Resolves when each process has printed `ready`. */
async function started(
  { onTestFinished, expect }: TestContext,
  script: string,
  fields: Partial<ClientConfig> = {},
  isStarting = false,
) {
  const dataDir = mkdtempSync(join(tmpdir(), 'trellis-client-'))
  const empty = { processes: [], env: {}, files: {}, initial: {}, keep: [], prepare: [], ports: {}, udp: [] }
  const client = { ...empty, command: sh(script), stopTimeoutMs: 20_000, ...fields } as ClientConfig
  const seen = { log: '', ends: [] as ClientEnd[] }
  const process = new ClientProcess({
    node: {
      ...thisProcess,
      writeOutput: lines => {
        seen.log += lines
      },
    },
    config: { dataDir, client },
    onEnd: end => seen.ends.push(end),
    isStarting: () => isStarting,
  })
  onTestFinished(async () => {
    await process.stop()
    rmSync(dataDir, { recursive: true })
  })
  await process.start()
  await expect.poll(() => seen.log.match(/ready/g)?.length, { timeout: 20_000 }).toBe(1 + client.processes.length)
  return { process, seen, dataDir }
}

test.concurrent('a shutdown gets the time that it needs, and is timed', async context => {
  const { process } = await started(context, atTerm('sleep 3.5; echo flushed; exit 0'))
  const [exit] = await process.stop()
  expect(exit).toMatchObject({ sent: ['SIGTERM'], code: 0, output: 'ready\nflushed' })
  expect(exit!.tookMs).toBeGreaterThanOrEqual(3_500)
})

test.concurrent('a client that ignores SIGTERM is killed at its limit, and the process after it is not blamed', async context => {
  const processes = [{ name: 'signer', command: sh(atTerm('exit 0')) }]
  const { process } = await started(context, atTerm('echo not now'), { stopTimeoutMs: 1_500, processes })
  const exits = await process.stop()
  expect(exits).toMatchObject([
    { sent: ['SIGTERM', 'SIGKILL'], reason: expect.stringMatching(/^still ran .*stopTimeout.*SIGKILL: not now$/) },
    { process: 'signer', sent: ['SIGKILL'] },
  ])
  expect(exits.map(exit => isCrash({ ...exit, askedBy: 'experiment' }))).toEqual([true, false])
})

test.concurrent('a panic in a shutdown is quoted, and is in the log', async context => {
  const { process, seen } = await started(context, atTerm('echo "panic: store is closed" >&2; exit 2'))
  expect(await process.stop()).toMatchObject([{ code: 2, reason: expect.stringContaining('panic: store is closed') }])
  expect(seen.log).toContain('panic: store is closed')
})

test.concurrent('the unfinished last line of a process that is killed is in the log', async context => {
  const { process, seen } = await started(context, atTerm('printf "last words"; kill -9 $$'))
  await process.stop()
  expect(seen.log).toMatch(/Z client last words\n$/)
})

test.concurrent.for<[string, Partial<ClientConfig>, boolean, string]>([
  ['nothing', {}, true, 'got SIGTERM, .* exit code 1: ready'],
  ['another code', { cleanExitCodes: [2] }, true, 'got SIGTERM, .* exit code 1: ready'],
  ['that code', { cleanExitCodes: [1] }, false, 'got SIGTERM, .* exit code 1$'],
  ['a signal that it handles', { stopSignal: 'SIGINT' }, false, 'got SIGINT, .* exit code 0$'],
  ['a signal that ends it', { stopSignal: 'SIGHUP' }, false, 'got SIGHUP, .* ended by SIGHUP$'],
])('a client answers SIGTERM with the code 1, and its file names %s', async ([, fields, crashes, reason], context) => {
  const { process } = await started(context, `trap 'exit 0' INT; ${atTerm('exit 1')}`, fields)
  const [exit] = await process.stop()
  expect(exit!.reason).toMatch(new RegExp(reason))
  expect(isCrash({ ...exit!, askedBy: 'experiment' })).toBe(crashes)
})

test.concurrent.for<[number, boolean]>([
  [1, false],
  [2, true],
])('a client that is stopped while it starts exits with %i; that is a crash: %s', async ([code, crashes], context) => {
  const { process } = await started(context, atTerm(`exit ${code}`), {}, true)
  const [exit] = await process.stop()
  expect(isCrash({ ...exit!, askedBy: 'experiment' })).toBe(crashes)
})

test.concurrent('a client behind a script that does not pass on SIGTERM shuts down in order', async context => {
  const { process } = await started(context, `(${atTerm('sleep 0.3; echo flushed; exit 0')}); echo never`)
  expect(await process.stop()).toMatchObject([{ sent: ['SIGTERM'], output: expect.stringMatching(/flushed$/) }])
})

test.concurrent('a crash names the other processes that end with it', async context => {
  const processes = [{ name: 'signer', command: sh(atTerm('exit 0')) }]
  const { process, seen } = await started(context, atTerm('exit 4'), { processes })
  globalThis.process.kill(process.pids[1]!)
  await context.expect
    .poll(() => seen.ends, { timeout: 20_000 })
    .toMatchObject([{ code: 4, others: [{ process: 'signer', askedBy: 'trellis' }] }])
})

test.concurrent('a wipe deletes all that the client has stored, also in its HOME, apart from what is to be kept', async context => {
  const store =
    'mkdir -p data/app.db keys ~/.cache && touch data/signed data/blocks keys/own ~/.cache/peers ~/.cache/key'
  const script = `[ -e data ] || { ${store}; }; echo ready; exec sleep 600`
  const keep = execSettings.shape.keep.parse(['data/signed', 'keys', 'missing/file', '.cache/key'])!
  const { process, dataDir } = await started(context, script, { keep, files: { 'config.toml': '' } })
  const stored = () => readdirSync(dataDir, { recursive: true }).sort()
  expect(stored()).toContain('.cache/peers')
  expect(process.data).toEqual({ data: 'kept' })
  writeFileSync(join(dataDir, WIPE_FILE), '')
  expect(process.data).toEqual({ data: 'wiped', kept: keep })
  await process.restart(() => {})
  expect(stored()).toEqual(['.cache', '.cache/key', 'config.toml', 'data', 'data/signed', 'keys', 'keys/own'])
})

test.concurrent('a client that a script has left in the background has not crashed, and a stop does not hang', async context => {
  const { process, seen } = await started(context, '(sleep 0.5; echo ready; while echo on; do sleep 0.1; done) &')
  expect(seen.ends).toEqual([])
  expect(await process.stop()).toMatchObject([{ code: 0 }])
})

test.concurrent('a shutdown during the restart of one process sends it no second signal', async context => {
  const { process, seen } = await started(context, atTerm('echo asked; (sleep 1; kill -USR1 $$) &'))
  process.programs.apply([{ kind: 'process', id: 'x', endsAt: 1, name: 'main', does: 'restart' }])
  await context.expect.poll(() => seen.log, { timeout: 20_000 }).toContain('asked')
  await process.stop()
  expect(seen.log.match(/asked/g)).toHaveLength(1)
})
