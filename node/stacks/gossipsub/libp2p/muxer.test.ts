import { setTimeout as delay } from 'node:timers/promises'
import { multiaddrConnectionPair } from '@libp2p/utils'
import { expect, onTestFinished, test, vi } from 'vitest'
import { PING_INTERVAL_MS } from '../../keep-alive.ts'
import { MAX_STREAM_WINDOW_BYTES } from '../limits.ts'
import { muxer } from './muxer.ts'

test('a connection that closes while a stream is being opened ends the stream, not the process', async () => {
  const uncaught: unknown[] = []
  const note = (error: unknown) => void uncaught.push(error)
  process.on('uncaughtException', note)
  onTestFinished(() => void process.off('uncaughtException', note))
  const [ours] = multiaddrConnectionPair()
  const streams = muxer({})().createStreamMuxer(ours)
  const closing = ours.close()
  const stream = await streams.createStream()
  await closing
  await delay(10)
  expect(stream.status).not.toBe('open')
  expect(uncaught).toEqual([])
})

/** A stream whose other end reads everything and sends no data. */
async function oneWayStream() {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const [ours, theirs] = multiaddrConnectionPair({ delay: 0 })
  const factory = muxer({ enableKeepAlive: false, streamOptions: { maxStreamWindowSize: MAX_STREAM_WINDOW_BYTES } })()
  let unread = 0
  factory.createStreamMuxer(theirs).addEventListener('stream', ({ detail }) =>
    detail.addEventListener('message', ({ data }) => {
      unread -= data.byteLength
    }),
  )
  const writes = vi.spyOn(ours, 'send')
  const streams = factory.createStreamMuxer(ours)
  const stream = await streams.createStream()
  const deliver = async (bytes: number): Promise<void> => {
    unread += bytes
    stream.send(new Uint8Array(bytes))
    await vi.waitUntil(() => unread === 0, { timeout: 30_000, interval: 0 })
  }
  await deliver(1)
  writes.mockClear()
  return { streams, deliver, writes, answers: vi.spyOn(theirs, 'send') }
}

test('small messages get no window update, unless the connection would be silent', async () => {
  const { deliver, answers } = await oneWayStream()
  for (let count = 0; count < 20; count++) await deliver(200)
  expect(answers).not.toHaveBeenCalled()
  vi.advanceTimersByTime(PING_INTERVAL_MS)
  await deliver(200)
  expect(answers).toHaveBeenCalledOnce()
})

test('a stream carries several times its window', async () => {
  const { deliver, answers } = await oneWayStream()
  await deliver(3 * MAX_STREAM_WINDOW_BYTES)
  expect(answers).toHaveBeenCalled()
})

test('the messages of one turn leave in one write', async () => {
  const { deliver, writes } = await oneWayStream()
  await Promise.all([100, 200, 300].map(deliver))
  expect(writes).toHaveBeenCalledOnce()
})

test('nothing waits for the end of the turn once the multiplexer has closed', async () => {
  const { streams, deliver, writes } = await oneWayStream()
  const delivered = deliver(100)
  await streams.close()
  expect(writes).toHaveBeenCalled()
  writes.mockClear()
  await delivered
  expect(writes).not.toHaveBeenCalled()
})
