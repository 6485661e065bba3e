// The delay that the relays of two sidecars add.
import { once } from 'node:events'
import { connect } from 'node:net'
import { clientYaml } from '../../clients/testnet.ts'
import { until } from '../../support/network.ts'
import { against, type Bench, median } from '../row.ts'
import { BENCH_TESTNET, withTestnet } from './running.ts'

const ROUND_TRIPS = 5_000
/** A message is about as large as a vote. */
const MESSAGE_BYTES = 200

/** A client that returns every byte, and has no blocks. */
const echo = {
  command: [process.execPath, '-e', "net.createServer({ noDelay: true }, s => s.pipe(s)).listen({port.p2p}, '{host}')"],
  status: ['echo', JSON.stringify({ height: 0, hash: '0'.repeat(64), blocks: [] })],
}

export const relayRows: Bench = () => {
  const groups = `    - { name: echo, role: miner, count: 2, client: ${JSON.stringify({ exec: echo })} }`
  return withTestnet(clientYaml('exec', BENCH_TESTNET, groups), async ({ record }) => {
    const [first, second] = record.nodes.map(({ address }) => address)
    const { host, client } = first!
    await until('the client listens', 60_000, () => oneWayMs(host, client!.p2p!, 1).then(Boolean, () => false))
    const direct = await oneWayMs(host, client!.p2p!)
    const value = await oneWayMs(second!.host, second!.client!['to echo-0']!)
    const name = 'relay: one hop through both sidecars, p50'
    return [against(direct, { name, value, unit: 'ms', aim: '<= 0.3 ms' })]
  })
}

/** Returns half of the median round trip. */
async function oneWayMs(host: string, port: number, count = ROUND_TRIPS): Promise<number> {
  const socket = connect({ host, port, noDelay: true })
  const times: number[] = []
  while (times.length < count) {
    const from = performance.now()
    socket.write(Buffer.alloc(MESSAGE_BYTES))
    await once(socket, 'data')
    times.push(performance.now() - from)
  }
  socket.end()
  return median(times) / 2
}
