import { once } from 'node:events'
import { connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { Wire } from '../../runtime/wire/wire.ts'
import { HOLE_MS, Nat } from './nat.ts'

test('admits a host only for a while after the node has dialled it, also by name', async () => {
  let now = 0
  const nat = new Nat(() => now)
  const wire = new Wire({ listen: { host: '127.0.0.1', p2p: 0 }, wrapTransport: factory => nat.wrap(factory) })
  onTestFinished(() => wire.close())
  const port = await wire.listen(({ stream }) => stream.on('error', () => {}).write('hello'))
  const isAnswered = async (): Promise<boolean> => {
    const socket = connect(port, '127.0.0.1')
    const first = Promise.race([once(socket, 'data').then(() => true), once(socket, 'end').then(() => false)])
    return await first.catch(() => false).finally(() => socket.destroy())
  }

  // The dial need not succeed.
  await expect(wire.dial('/dns4/localhost/tcp/1', AbortSignal.timeout(30_000))).rejects.toThrow()
  expect(await isAnswered()).toBe(true)
  now += HOLE_MS
  expect(await isAnswered()).toBe(false)
  expect(nat.counters).toEqual({ admitted: 1, refused: 1 })
}, 60_000)
