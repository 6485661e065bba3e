// The delay line of a machine's agent. Host a stands for a pod, and the agent runs in the network of host d.
// @module-tag full
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { Link } from '../../api/control/link.ts'
import type { Report } from '../../runtime/network/protocol.ts'
import { until } from '../cluster/until.ts'
import { Endpoint } from './endpoint.ts'
import { makeWire, type Wire } from './namespaces.ts'
import { skipped } from './stage.ts'

const program = join(import.meta.dirname, '../fixtures/delaying-agent.ts')
const DELAY_MS = 400

describe.skipIf(skipped)('a pod on a machine with a delay line', () => {
  let wire: Wire
  let [a, b, c] = [] as unknown as [Endpoint, Endpoint, Endpoint]
  beforeAll(async () => {
    wire = await makeWire(4)
    ;[a, b, c] = (await Promise.all(wire.hosts.slice(0, 3).map(Endpoint.start))) as [Endpoint, Endpoint, Endpoint]
  })
  afterAll(async () => {
    for (const end of [a, b, c]) await end?.stop()
    await wire?.[Symbol.asyncDispose]()
  })

  function startAgent(stateFile: string) {
    const args = [program, `/run/netns/${a.host.namespace}`, a.host.v4, stateFile]
    const child = spawn('ip', ['netns', 'exec', wire.hosts[3]!.namespace, process.execPath, ...args], {
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    const closed = once(child, 'close')
    const kill = async (): Promise<void> => void (await Promise.all([closed, child.kill('SIGKILL')]))
    onTestFinished(kill)
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
    const call = async (request: object): Promise<Report> => {
      child.stdin.write(`${JSON.stringify(request)}\n`)
      return JSON.parse((await lines.next()).value!)
    }
    const put = (experiment: string, link: Partial<Link>, leaseMs: number) => {
      const peers = [{ name: 'b', peerId: 'b', host: b.host.v4 }]
      return call({ experiment, leaseMs, classes: [{ direction: 'out', link: { drop: false, ...link }, peers }] })
    }
    return { put, end: (experiment: string) => call({ experiment }), kill }
  }

  /** Returns NaN without a connection. */
  async function connectMs(to: Endpoint): Promise<number> {
    const from = performance.now()
    return (await a.connect(to.host.v4, 3_000)) < 0 ? Number.NaN : performance.now() - from
  }

  test('gets its packets delayed, together with a loss, and its faults end without the agent', async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'trellis-delays-'))
    const stateFile = join(folder.path, 'state')
    const agent = startAgent(stateFile)
    await agent.put('slow', { delayMs: DELAY_MS }, 30_000)
    expect(await connectMs(b)).toBeGreaterThanOrEqual(DELAY_MS)
    expect(await connectMs(c)).toBeLessThan(DELAY_MS)
    // Large segments must survive the tunnel.
    await a.transfer(b.host.v4, 50_000)

    await agent.put('lossy', { loss: 1 }, 30_000)
    expect(await a.connect(b.host.v4, 2 * DELAY_MS)).toBe(-1)
    await agent.end('lossy')
    const [row] = (await agent.end('slow')).rows
    expect(row!.failure).toBeUndefined()
    expect(row!.parts[0]!.met.bytes).toBeGreaterThan(50_000)
    expect(await connectMs(b)).toBeLessThan(DELAY_MS)

    await agent.put('interrupted', { delayMs: DELAY_MS }, 30_000)
    await agent.kill()
    const next = startAgent(stateFile)
    await next.put('last', { delayMs: 1 }, 3_000)
    expect(await connectMs(b)).toBeGreaterThanOrEqual(DELAY_MS)
    expect((await next.end('interrupted')).rows[0]!.failure).toContain('was restarted')
    await next.kill()
    const isQuick = async () => (await connectMs(b)) < DELAY_MS
    await until('the lease has ended', { withinMs: 15_000 }, isQuick)
  })
})
