// Where the tracer holds real processes. clients/host-faults.test.ts has a whole testnet.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { HostFault } from '../../api/control/host-faults.ts'
import type { FailpointTerms } from '../../api/experiment/failpoints.ts'
import { pause } from '../../foundation/async/pause.ts'
import { threadStates } from '../../foundation/process/freeze.ts'
import { processTree } from '../../foundation/process/process-usage.ts'
import { readLeftLeases } from '../../runtime/host/hand-over.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { sanitizedTracer } from '../support/sanitized-tracer.ts'
import { tracedClient } from '../support/traced-client.ts'

const tracer = sanitizedTracer()
if ('problem' in tracer) console.log(`skipped: ${tracer.problem}`)
const soon = { timeout: 20_000, interval: 20 }

/** Another process spins meanwhile, and never makes a system call. No program starts after the line, because a shell that is held in vfork has the state `D`. */
const STORE = `
  (while :; do :; done) &
  mkdir db; for n in 1 2 3; do printf $n >> db/007.log; sync db/007.log; printf $n > tmp; mv tmp head; done
  echo stored; wait`

const failpoint = (terms: FailpointTerms): HostFault => ({
  kind: 'failpoint',
  id: 'f',
  endsAt: Date.now() + 60_000,
  ...terms,
})

async function start(faults: HostFault[], script = STORE) {
  const { root: dataDir, remove } = temporaryRoot()
  onTestFinished(remove)
  const { node, host, events, start } = await tracedClient({ tracer, dataDir })
  await host.apply(faults)
  const child = start(['sh', '-c', script])
  createInterface(child.stdout).on('line', host.readLine)
  const read = (file: string) => (existsSync(join(dataDir, file)) ? readFileSync(join(dataDir, file), 'utf8') : '')
  const isStill = () =>
    processTree([child.pid!])
      .flatMap(threadStates)
      .every(state => state === 't')
  const untilHeld = async () => {
    await expect.poll(() => events, soon).toHaveLength(1)
    return events[0]!.replace('held ', '')
  }
  return { node, host, dataDir, held: untilHeld, isStill, files: () => `${read('db/007.log')}/${read('head')}` }
}

describe.skipIf('problem' in tracer)('a failpoint', () => {
  test.each<[FailpointTerms, string, string]>([
    [{ call: 'write', file: '*.log', occurrence: 2 }, 'before write number 2 of db/007.log', '1/1'],
    [{ call: 'write', file: 'db/*', occurrence: 2, hold: 'after' }, 'after write number 2 of db/007.log', '12/1'],
    [{ call: 'sync', occurrence: 3 }, 'before sync number 3 of db/007.log', '123/2'],
    [{ call: 'rename', file: 'head' }, 'before rename of head', '1/'],
    [{ call: 'rename', file: 'head', hold: 'after' }, 'after rename of head', '1/1'],
    [{ line: 'stor' }, 'at a line with "stor" in its log', '123/3'],
  ])('%j holds all processes %s, until it is removed', async (terms, where, files) => {
    const client = await start([failpoint(terms)])
    expect(await client.held()).toBe(where)
    await expect.poll(client.isStill, soon).toBe(true)
    expect(client.files()).toBe(files)
    await client.host.apply([])
    await expect.poll(client.files, soon).toBe('123/3')
    await expect.poll(client.isStill, soon).toBe(false)
  })

  test('keeps its call from running during a pause that began while it held the client', async () => {
    const client = await start([failpoint({ call: 'rename' })])
    await client.held()
    await client.node.pause(() => true)
    await client.host.apply([])
    await pause(300)
    expect(client.files()).toBe('1/')
    client.node.resume()
    await expect.poll(client.files, soon).toBe('123/3')
  })

  test('ends by itself if nobody removes it', { tags: ['full'] }, async () => {
    const client = await start([failpoint({ call: 'rename' })])
    await client.held()
    await expect.poll(client.files, soon).toBe('123/3')
  })

  test('for a start is passed to the next process until it has held the client', async () => {
    const client = await start(
      [failpoint({ call: 'write', during: 'start' })],
      'while :; do printf 1 > head; sleep 0.01; done',
    )
    await expect.poll(client.files, soon).toBe('/1')
    expect(readLeftLeases(client.dataDir)).toHaveLength(1)
    client.host.setPhase('start')
    expect(await client.held()).toBe('before write of head during its start')
    expect(readLeftLeases(client.dataDir)).toEqual([])
  })

  test('can be chosen among the calls that a watch has counted', async () => {
    const client = await start([{ kind: 'powerLoss', id: 'watch', endsAt: Date.now() + 60_000 }])
    await expect.poll(client.files, soon).toBe('123/3')
    expect(client.host.diskCalls!().map(({ call, file, count }) => `${count} ${call} ${file}`)).toEqual([
      '3 write db/*.log',
      '3 sync db/*.log',
      '3 write tmp',
      // `mv` may first try a call that refuses to replace a file.
      expect.stringMatching(/^[35] rename head$/),
    ])
  })
})
