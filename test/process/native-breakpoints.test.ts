// Coverage and failpoints at functions, in real processes. clients/coverage.test.ts has other languages, and a whole testnet.
import { execFileSync } from 'node:child_process'
import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { FailpointFault } from '../../api/control/host-faults.ts'
import { NEVER_RAN } from '../../api/observing/coverage.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { sanitizedTracer } from '../support/sanitized-tracer.ts'
import { tracedClient } from '../support/traced-client.ts'

const tracer = sanitizedTracer()
if ('problem' in tracer) console.log(`skipped: ${tracer.problem}`)
const soon = { timeout: 60_000, interval: 20 }
const { root: built, remove } = temporaryRoot()
const program = join(built, 'two-threads')
afterAll(remove)

const atFunction = (name: string, more: Partial<FailpointFault> = {}): FailpointFault => ({
  kind: 'failpoint',
  id: 'f',
  endsAt: Date.now() + 120_000,
  holdMs: 120_000,
  name,
  ...more,
})

function newFolder() {
  const { root: dataDir, remove } = temporaryRoot()
  onTestFinished(remove)
  const countIn = (file: string): number => (existsSync(join(dataDir, file)) ? statSync(join(dataDir, file)).size : 0)
  const untilMore = async (file: string, more: number): Promise<void> => {
    const before = countIn(file)
    await expect.poll(() => countIn(file), soon).toBeGreaterThanOrEqual(before + more)
  }
  return { dataDir, countIn, untilMore }
}

describe.skipIf('problem' in tracer)('breakpoints', () => {
  beforeAll(
    () =>
      void execFileSync('cc', [
        '-O1',
        '-o',
        program,
        join(import.meta.dirname, '../fixtures/two-threads.c'),
        '-pthread',
      ]),
  )

  test('show which functions ran and when, in threads and children, and across a kill', async () => {
    const { dataDir, untilMore } = newFolder()
    const coverage = { packages: ['absent'] }
    const first = await tracedClient({ tracer, dataDir, coverage })
    first.start(['sh', '-c', `sleep 0; exec ${program}`])
    await Promise.all([untilMore('blocks', 1), untilMore('answers', 1)])
    await first.kill()
    const killedAt = Date.now()
    const second = await tracedClient({ tracer, dataDir, coverage })
    second.host.setPhase('start')
    second.start([program], { HIDE: '1' })
    await untilMore('blocks', 1)
    second.host.setPhase('stop')
    const functions = async () => {
      const { programs } = (await second.host.code!.coverage(killedAt))!
      const own = programs.find(({ name }) => name === 'two-threads')!
      return Object.fromEntries(own.files.flatMap(file => file.functions).map(({ name, ...its }) => [name, its]))
    }
    await expect.poll(functions, soon).toMatchObject({
      store_block: { ranAfterMs: 0, during: ['start', 'run', 'stop'] },
      answer_request: { ranAfterMs: 0 },
      in_child: { ranAfterMs: 0, during: ['start', 'run'] },
      recover: { ranAfterMs: expect.toSatisfy(ms => ms > 0), during: ['start'] },
      never_called: { ranAfterMs: NEVER_RAN, during: [] },
    })
    expect((await second.host.code!.coverage(0))!.unseen).toEqual([expect.stringContaining('has no package absent')])
  })

  test('tell the functions that run for block after block from those that ran once', async () => {
    const { dataDir, untilMore } = newFolder()
    const client = await tracedClient({ tracer, dataDir, coverage: { packages: [] } })
    client.host.setPhase('run')
    client.start([program])
    const regular = async () => {
      await untilMore('blocks', 2)
      client.host.setPhase('run')
      const { programs } = (await client.host.code!.coverage(0))!
      return programs.flatMap(({ files }) => files.flatMap(({ functions }) => functions)).filter(each => each.isRegular)
    }
    const named = (name: string) => expect.objectContaining({ name })
    await expect.poll(regular, soon).toContainEqual(named('store_block'))
    expect(await regular()).not.toContainEqual(named('main'))
  })

  test('hold the thread that reaches a function of a running process, while the other goes on', async () => {
    const { dataDir, countIn, untilMore } = newFolder()
    const client = await tracedClient({ tracer, dataDir })
    client.start([program])
    await untilMore('blocks', 1)
    await client.host.apply([atFunction('store_block')])
    await expect.poll(() => client.events, soon).toEqual(['held in one thread at store_block'])
    const blocks = countIn('blocks')
    await untilMore('answers', 10)
    expect(countIn('blocks')).toBe(blocks)
    await client.host.apply([])
    await untilMore('blocks', 3)
    expect(client.events).toEqual(['held in one thread at store_block', 'released'])
  })

  test('hold a new process at a function of its start, also in a child that it forks', async () => {
    const { dataDir, countIn, untilMore } = newFolder()
    const client = await tracedClient({ tracer, dataDir })
    await client.host.apply([atFunction('in_child', { during: 'start' })])
    client.host.setPhase('start')
    client.start([program])
    await expect.poll(() => client.events, soon).toEqual(['held in one thread at in_child during its start'])
    expect(countIn('child')).toBe(0)
    await client.host.apply([])
    await untilMore('blocks', 1)
  })

  test('of a failpoint that was removed or is not due let the thread pass', async () => {
    const { dataDir, untilMore } = newFolder()
    const client = await tracedClient({ tracer, dataDir })
    client.start([program])
    await untilMore('blocks', 1)
    await client.node.pause(() => true)
    await client.host.apply([atFunction('store_block')])
    await client.host.apply([atFunction('answer_request', { id: 'other', during: 'catch-up' })])
    client.node.resume()
    await Promise.all([untilMore('blocks', 5), untilMore('answers', 5)])
    expect(client.events).toEqual([])
  })

  test('need a name that the program has, and a program with symbols', async () => {
    const { dataDir, untilMore } = newFolder()
    const client = await tracedClient({ tracer, dataDir })
    client.start([program])
    await untilMore('blocks', 1)
    expect(await client.host.code!.whyNoFunction('store_block')).toBeUndefined()
    expect(await client.host.code!.whyNoFunction('store_blok')).toMatch(
      /^two-threads has no function `store_blok`, which is misspelt or was inlined; the nearest names are `store_block`, /,
    )
    const script = await tracedClient({ tracer, dataDir: newFolder().dataDir, coverage: { packages: [] } })
    await script.run([process.execPath, '-e', '0'])
    expect(await script.host.code!.coverage(0)).toEqual({
      programs: [],
      unseen: [
        'Trellis cannot see inside the client: node runs JavaScript; Trellis sees only inside Go, Rust, C and C++',
      ],
    })
  })
})
