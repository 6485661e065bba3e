// Tests the protocol with a client in another language, Python's `websockets`: valid messages work, invalid ones end the
// connection, and the node keeps working.
// @module-tag full
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { GENESIS_HASH, startNode, type TestNode, until } from '../../../test/fixtures/node/stacks.ts'
import { pythonWith } from '../../../test/support/python-library.ts'
import { type Credentials, newCredentials } from '../../tls/certificate.ts'
import { announcementOf, messageId } from './announcements.ts'
import { maxMessageBytes } from './limits.ts'
import { type Message, textOf } from './messages.ts'
import { versionOf } from './version.ts'

const python = await pythonWith('websockets')
if ('missing' in python) console.error(`the tests of the websocket stack with Python are skipped: ${python.missing}`)

const bytes = (text: string) => new TextEncoder().encode(text)
const hello = versionOf('full', GENESIS_HASH, null)

/** A line of the program's output. */
type ClientEvent =
  | { readonly opened: true }
  | { readonly message: string }
  | { readonly closed: number | null; readonly reason: string }
  | { readonly failed: string }

class ForeignClient {
  readonly events: ClientEvent[] = []
  readonly #process: ChildProcessWithoutNullStreams

  constructor(host: string, port: string, credentials: readonly string[]) {
    const script = join(import.meta.dirname, 'foreign-client.py')
    this.#process = spawn((python as { program: string }).program, [script, host, port, ...credentials])
    this.#process.stderr.pipe(process.stderr)
    // The program may end before it has read all its input.
    this.#process.stdin.on('error', () => undefined)
    createInterface({ input: this.#process.stdout }).on('line', line => this.events.push(JSON.parse(line)))
  }

  order(order: { send: string; times?: number } | { binary: string }): void {
    this.#process.stdin.write(`${JSON.stringify(order)}\n`)
  }

  send(...messages: readonly Message[]): void {
    for (const message of messages) this.order({ send: JSON.stringify(message) })
  }

  /** The first message of the type. */
  async receive<Type extends Message['type']>(type: Type): Promise<Extract<Message, { type: Type }>> {
    const found = () =>
      this.events
        .flatMap(event => ('message' in event ? [JSON.parse(event.message) as Message] : []))
        .find(message => message.type === type)
    await until(
      () => found() !== undefined,
      () => this.events,
    )
    return found() as Extract<Message, { type: Type }>
  }

  /** Waits for the end of the connection. */
  async end(): Promise<ClientEvent> {
    const found = () => this.events.find(event => 'closed' in event || 'failed' in event)
    await until(
      () => found() !== undefined,
      () => this.events,
    )
    return found()!
  }

  stop(): void {
    this.#process.kill('SIGKILL')
  }
}

// On a busy machine the client may not run for four seconds, and is then disconnected as dead: one retry.
describe.skipIf('missing' in python)('a client in Python', () => {
  let folder: string
  let victim: TestNode
  let honest: TestNode
  let clients: ForeignClient[] = []

  /** A client with its own certificate, by default with a new key. */
  async function client(credentials?: Credentials | null): Promise<ForeignClient> {
    const [, , host, , port] = victim.stack.addresses()[0]!.split('/')
    const own = credentials === undefined ? await newCredentials('ed25519') : credentials
    const files = own === null ? [] : ['certificate', 'key'].map(name => join(folder, `${clients.length}.${name}`))
    if (own !== null) await Promise.all([writeFile(files[0]!, own.certificate), writeFile(files[1]!, own.key)])
    const made = new ForeignClient(host!, port!, files)
    clients.push(made)
    return made
  }

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'trellis-foreign-'))
  })
  afterAll(() => rm(folder, { recursive: true, force: true }))
  beforeEach(async () => {
    victim = await startNode({ index: 4_201, kind: 'websocket' })
    honest = await startNode({ index: 4_202, kind: 'websocket' })
    await honest.stack.connect(victim.address, { timeoutMs: 5_000 })
  })
  afterEach(async () => {
    for (const made of clients) made.stop()
    clients = []
    // The node still receives and forwards messages.
    await honest.stack.publish('block', bytes('after all'))
    await until(
      () => victim.received.some(({ text }) => text === 'after all'),
      () => [victim.received, victim.disconnected],
    )
    await Promise.all([victim, honest].map(node => node.stack.stop()))
  })

  test('connects, is pinged, and receives and sends gossip', async () => {
    const python = await client()
    python.send(hello)
    expect(await python.receive('VERSION')).toMatchObject({ chain: GENESIS_HASH, node: 'full' })
    python.send({ type: 'PING', nonce: 42 })
    expect(await python.receive('PONG')).toMatchObject({ nonce: 42 })

    await honest.stack.publish('vote', bytes('from TypeScript'))
    expect(await python.receive('NEW_VOTE')).toMatchObject({ data: textOf(bytes('from TypeScript')) })
    const block = bytes('from Python')
    python.send(announcementOf('block', messageId('block', block), block))
    await until(
      () => honest.received.some(({ text }) => text === 'from Python'),
      () => [victim.received, honest.received],
    )
    expect(victim.offences).toEqual([])
  })

  test('can send every request of the protocol', async () => {
    victim.onRequest = async function* (method, request) {
      yield bytes(`${method} ${request.toHex()}`)
    }
    const python = await client()
    const hash = 'ab'.repeat(32)
    python.send(hello, { type: 'BLOCK_REQUEST', request: 1, hashes: [hash] })
    expect(await python.receive('BLOCK_RESPONSE')).toMatchObject({
      request: 1,
      frames: [textOf(bytes(`bodies ${hash}`))],
      end: 'complete',
    })
    python.send({ type: 'MEMPOOL_SYNC', request: 2 })
    expect(await python.receive('TRANSACTION_RESPONSE')).toMatchObject({ request: 2, frames: [textOf(bytes('pool '))] })
    python.send({ type: 'PEER_DISCOVERY', request: 3 })
    expect(await python.receive('PEER_DISCOVERY')).toMatchObject({ request: 3, frames: [textOf(bytes('peers '))] })
    python.send({ type: 'SYNC_REQUEST', request: 4, method: 'status', data: 'AAAA' })
    expect(await python.receive('SYNC_RESPONSE')).toMatchObject({ frames: [textOf(bytes('status 000000'))] })
  })

  test.each([
    ['no certificate', async () => null],
    ['a certificate of another algorithm', () => newCredentials('p521')],
  ])('is refused with %s', async (_what, credentials) => {
    const python = await client(await credentials())
    expect(await python.end()).toHaveProperty('failed')
    expect(victim.connected).toHaveLength(1)
  })

  const longest = maxMessageBytes(1_048_576)
  type Order = Parameters<ForeignClient['order']>[0]
  const sending = (message: Message): Order => ({ send: JSON.stringify(message) })
  const lie = announcementOf('block', 'ab'.repeat(20), bytes('something else'))
  test.each<[string, readonly Order[], string | null]>([
    ['another chain', [sending({ ...hello, chain: 'f'.repeat(64) })], 'wrong-network'],
    ['an unsupported version', [sending({ ...hello, version: 9, oldest: 9 })], null],
    ['a message before VERSION', [sending({ type: 'PING', nonce: 1 })], 'malformed-frame'],
    ['a second VERSION', [sending(hello), sending(hello)], 'malformed-frame'],
    ['text that is not JSON', [sending(hello), { send: 'hello?' }], 'malformed-frame'],
    ['random bytes', [sending(hello), { binary: 'ff00ff00' }], 'malformed-frame'],
    ['an id that is not of its object', [sending(hello), sending(lie)], 'malformed-frame'],
    [
      'an unknown method',
      [sending(hello), sending({ type: 'SYNC_REQUEST', request: 1, method: 'money', data: '' })],
      'malformed-frame',
    ],
    ['a message that is too long', [sending(hello), { send: 'x'.repeat(longest + 1) }], 'oversized-frame'],
    ['a message without end', [sending(hello), { send: 'x'.repeat(10_000), times: 1_000_000 }], 'oversized-frame'],
  ])('is disconnected after %s', async (_what, orders, offence) => {
    const python = await client()
    for (const order of orders) python.order(order)
    expect(await python.end()).toHaveProperty('closed')
    await until(
      () => victim.stack.peers().length === 1,
      () => victim.stack.peers(),
    )
    expect(victim.offences.map(({ offence }) => offence)).toEqual(offence === null ? [] : [offence])
    expect(victim.disconnected.map(({ reason }) => reason)).not.toContain('dead link')
  })
})
