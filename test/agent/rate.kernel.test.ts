// What `rate` of a link means (api/control/link.ts), measured on everything that can limit one: the same table and the same
// judgement for the node's own streams, which need no rights, and for the rules of the kernel.
// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { LinkRows } from '../../runtime/links/link-rows.ts'
import { linkTransport } from '../../runtime/links/transport.ts'
import { Wire } from '../../runtime/wire/wire.ts'
import { setStage, skipped } from './stage.ts'
import { rowTo } from './traffic.ts'

type Peer = 'b' | 'c'

interface Injector {
  /** Limits what a sends to each of the two others. */
  limit(rate: number): Promise<void>
  /** Sends the bytes over a new TCP connection. Returns the milliseconds until all have arrived. */
  transfer(to: Peer, bytes: number): Promise<number>
}

/** Long enough that one retransmission timeout of 200 ms stays well within the tolerance. */
const SECONDS = 6
/** Of 1,514 bytes on the wire 1,448 are the connection's. */
const PAYLOAD = 1_448 / 1_514
const TOLERANCE = 0.1

/** One connection to c and two to b at once: a limit of the sender would slow both peers, one of a connection would let b have twice the rate. */
async function expectRate({ limit, transfer }: Injector, rate: number): Promise<void> {
  await limit(rate)
  const each = Math.round(rate * SECONDS * PAYLOAD)
  const [first, second, toC] = await Promise.all([
    transfer('b', each / 2),
    transfer('b', each / 2),
    transfer('c', each),
  ])
  for (const [peer, ms] of Object.entries({ b: Math.max(first, second), c: toC })) {
    const measured = (rate * SECONDS * 1_000) / ms
    expect(Math.abs(measured / rate - 1), `${Math.round(measured)} bytes/s to ${peer}`).toBeLessThan(TOLERANCE)
  }
}

/** shaping.kernel.test.ts measures a low rate of the kernel. */
const HIGH_RATE = 2_000_000

describe('rate, by the node’s own streams', () => {
  const hosts = { a: '127.79.0.1', b: '127.79.0.2', c: '127.79.0.3' }
  const links = new LinkRows({ ownHost: hosts.a })
  const transport = linkTransport(links)
  const sender = new Wire({ listen: { host: hosts.a, p2p: 0 }, wrapTransport: factory => transport.wrap(factory) })
  const receivers = {
    b: new Wire({ listen: { host: hosts.b, p2p: 0 } }),
    c: new Wire({ listen: { host: hosts.c, p2p: 0 } }),
  }
  const ports = new Map<Peer, number>()
  beforeAll(async () => {
    for (const peer of ['b', 'c'] as const)
      ports.set(
        peer,
        // The last byte is not 0, and is answered.
        await receivers[peer].listen(({ stream }) => stream.on('data', part => part.at(-1) && stream.write('x'))),
      )
  })
  afterAll(async () => {
    links.stop()
    for (const wire of Object.values(receivers)) await wire.close()
  })

  const injector: Injector = {
    limit: async rate => {
      const peers = (['b', 'c'] as const).map(name => ({ name, host: hosts[name], peerId: name }))
      const classes = [{ direction: 'out' as const, link: { drop: false, rate }, peers }]
      links.apply({ id: 'slow', endsAt: Date.now() + 60_000, classes })
    },
    transfer: async (to, bytes) => {
      const address = `/ip4/${hosts[to]}/tcp/${ports.get(to)}`
      const { stream } = await sender.dial(address, AbortSignal.timeout(5_000))
      const start = performance.now()
      const answered = new Promise(resolve => stream.once('data', resolve))
      stream.write(Buffer.concat([Buffer.alloc(bytes - 1), Buffer.of(1)]))
      await answered
      stream.end()
      return performance.now() - start
    },
  }
  test.each([100_000, HIGH_RATE])('%d bytes/s', rate => expectRate(injector, rate))
})

describe.skipIf(skipped)('rate, by the kernel', () => {
  const stage = setStage()
  const injector: Injector = {
    limit: async rate => {
      const rows = [stage.b, stage.c].map((end, index) => rowTo(`slow-${index}`, end.host, { out: { rate } }))
      const [first, second] = rows
      const classes = [...first!.classes, ...second!.classes]
      expect((await stage.agentA.put(stage.experiment(), [{ ...first!, classes }], 30_000)).status).toBe(200)
    },
    transfer: (to, bytes) => stage.a.transfer(stage[to].host.v4, bytes),
  }
  test(`${HIGH_RATE} bytes/s`, () => expectRate(injector, HIGH_RATE))
})
