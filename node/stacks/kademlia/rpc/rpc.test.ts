// Tests the gRPC client and server over TLS. Fails when an upgrade changes the internals of grpc-js that they use.
import { once } from 'node:events'
import { createServer } from 'node:http2'
import { type AddressInfo, connect } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { status } from '@grpc/grpc-js'
import { afterEach, describe, expect, test } from 'vitest'
import { Wire } from '../../../../runtime/wire/wire.ts'
import { newCredentials } from '../../../tls/certificate.ts'
import { Handshakes } from '../../../tls/handshake.ts'
import { gossipService } from '../protocol/services.ts'
import { CallRefused } from './call-refused.ts'
import { Channel } from './channel.ts'
import { RpcServer } from './server.ts'

const closers: (() => unknown)[] = []
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

const sender = { id: Buffer.alloc(32), host: '', discoveryPort: 0, protocolPort: 0, chainId: 'ab', peerId: '' }
const options = { timeoutMs: 5_000, maxBytes: 1_000 }
const request = { sender, method: 'status', body: Buffer.from('question') }
const handshakes = async () => new Handshakes('p256', await newCredentials('p256'), 'h2')

/** A server whose `Ask` answers as given, and a channel to it. */
async function pair(answer: (body: string, caller: string) => AsyncIterable<{ body: Buffer }>, admits = () => true) {
  const server = new RpcServer<string>(100_000, () => undefined, admits)
  closers.push(() => server.stop())
  server.serve(gossipService, {
    Ask: server.streaming<typeof request, { body: Buffer }>(2, ({ body }, caller) => answer(body.toString(), caller)),
    NewBlocks: server.unary<{ blockHashes: Buffer[] }, unknown>(({ blockHashes }, caller) => {
      if (blockHashes.length === 0) throw new CallRefused(status.INVALID_ARGUMENT, `nothing new, ${caller}? ü`)
      if (blockHashes.length === 1) throw new Error('secret')
      return { isNew: true }
    }),
  })
  const listening = new Wire({ listen: { host: '127.0.0.1', p2p: 0 } })
  closers.push(() => listening.close())
  const secure = await handshakes()
  let callers = 0
  const port = await listening.listen(raw => {
    const caller = `caller ${++callers}`
    secure.secure(raw.stream, 'server').then(
      ({ socket }) => server.attach(socket, caller),
      () => undefined,
    )
  })
  const metered: [string, string, number][] = []
  const connect = async () => {
    const wire = new Wire({ listen: { host: '127.0.0.1', p2p: 0 } })
    const raw = await wire.dial(`/ip4/127.0.0.1/tcp/${port}`, AbortSignal.timeout(5_000))
    const { socket } = await (await handshakes()).secure(raw.stream, 'client')
    const channel = new Channel(socket, (...message) => metered.push(message))
    closers.push(() => channel.close())
    return channel
  }
  return { channel: await connect(), connect, metered }
}

const collect = async (frames: AsyncIterable<{ body: Buffer }>) => {
  const all: string[] = []
  for await (const { body } of frames) all.push(body.toString())
  return all
}
async function* frames(...bodies: (string | Buffer)[]) {
  for (const body of bodies) yield { body: Buffer.from(body) }
}

describe('a call', () => {
  test('streams answers, and its messages are metered', async () => {
    const { channel, connect, metered } = await pair((body, caller) => frames(body, caller, 'x'.repeat(900)))
    const ask = (from: Channel) => collect(from.stream(gossipService.Ask, request, options))
    expect(await ask(channel)).toEqual(['question', 'caller 1', 'x'.repeat(900)])
    expect(await ask(await connect())).toContain('caller 2')
    expect(metered.filter(([method]) => method !== 'Ask')).toEqual([])
    expect(metered.slice(0, 2).map(([, direction]) => direction)).toEqual(['out', 'in'])
    expect(await channel.ping()).toBeGreaterThanOrEqual(0)
  })

  test("has one answer or fails with the server's status, without the details of a defect", async () => {
    const { channel } = await pair(() => frames())
    const announce = (...blockHashes: Buffer[]) =>
      channel.call(gossipService.NewBlocks, { sender, blockHashes }, options)
    const hash = Buffer.alloc(32)
    expect(await announce(hash, hash)).toEqual({ isNew: true })
    await expect(announce()).rejects.toMatchObject({
      code: 'refused',
      status: status.INVALID_ARGUMENT,
      message: 'INVALID_ARGUMENT: nothing new, caller 1? ü',
    })
    await expect(announce(hash)).rejects.toMatchObject({ status: status.INTERNAL, message: 'INTERNAL: internal error' })
    await expect(channel.call(gossipService.NewVotes, { sender, votes: [] }, options)).rejects.toMatchObject({
      status: status.UNIMPLEMENTED,
    })
    await expect(announce(...Array(4_000).fill(hash))).rejects.toMatchObject({ status: status.RESOURCE_EXHAUSTED })
  })

  test('fails with the unchanged message if that is not encoded correctly', async () => {
    const server = createServer((_, { stream }) =>
      stream.respond({ 'grpc-status': status.INTERNAL, 'grpc-message': '100 %' }, { endStream: true }),
    ).listen(0, '127.0.0.1')
    closers.push(() => server.close())
    await once(server, 'listening')
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
    const channel = new Channel(socket as TLSSocket, () => undefined)
    closers.push(() => channel.close())
    await expect(channel.call(gossipService.NewVotes, { sender, votes: [] }, options)).rejects.toMatchObject({
      message: 'INTERNAL: 100 %',
    })
  })

  test('is reset when the caller exceeds its rate, also for unknown methods', async () => {
    let calls = 0
    const { channel } = await pair(
      () => frames('answer'),
      () => ++calls <= 2,
    )
    const unknown = { ...gossipService.NewVotes, path: '/trellis.kademlia.GossipService/Other' }
    await expect(channel.call(unknown, { sender, votes: [] }, options)).rejects.toMatchObject({
      status: status.UNIMPLEMENTED,
    })
    const ask = () => collect(channel.stream(gossipService.Ask, request, options))
    expect(await ask()).toEqual(['answer'])
    await expect(ask()).rejects.toMatchObject({ code: 'closed' })
    expect([calls, channel.open]).toEqual([3, true])
  })

  test('can be repeated thousands of times on one connection', { tags: 'gate' }, async () => {
    const { channel } = await pair(() => frames('a', 'b'))
    for (let round = 0; round < 60; round++) {
      const calls = Array.from({ length: 40 }, () => collect(channel.stream(gossipService.Ask, request, options)))
      for (const answer of await Promise.all(calls)) expect(answer).toEqual(['a', 'b'])
    }
    expect(channel.open).toBe(true)
  })

  test('is ended by an oversized message, by its deadline, and by a client that stops reading', async () => {
    let ended = 0
    const { channel } = await pair(async function* (body) {
      try {
        if (body === 'wait') await new Promise(resolve => setTimeout(resolve, 1_000))
        for (;;) yield { body: Buffer.alloc(body === 'large' ? 5_000 : 500) }
      } finally {
        ended++
      }
    })
    const ask = (body: string, timeoutMs = 5_000) =>
      channel.stream(gossipService.Ask, { ...request, body: Buffer.from(body) }, { ...options, timeoutMs })
    await expect(collect(ask('large'))).rejects.toMatchObject({ code: 'oversized' })
    await expect(collect(ask('wait', 100))).rejects.toMatchObject({ code: 'timeout' })
    for await (const _ of ask('small')) break
    await expect.poll(() => ended, { timeout: 5_000 }).toBe(3)
    expect(channel.open).toBe(true)
  })

  test('fails when the connection ends, and so do later ones', async () => {
    const { channel } = await pair(async function* () {
      yield { body: Buffer.alloc(1) }
      await new Promise(() => {})
    })
    const closed = new Promise<void>(resolve => channel.onClose(resolve))
    const running = collect(channel.stream(gossipService.Ask, request, options))
    setTimeout(() => channel.close(), 50)
    await expect(running).rejects.toMatchObject({ code: 'closed' })
    await closed
    await expect(collect(channel.stream(gossipService.Ask, request, options))).rejects.toMatchObject({ code: 'closed' })
    await expect(channel.ping()).rejects.toMatchObject({ code: 'closed' })
  })
})
