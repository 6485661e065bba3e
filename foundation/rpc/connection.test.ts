import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { MessageChannel } from 'node:worker_threads'
import { describe, expect, it, onTestFinished } from 'vitest'
import { ipcChannel, socketChannel, threadChannel } from './channels.ts'
import { ConnectionLost, connectRpc, type RpcChannel, type RpcOptions } from './connection.ts'

class Refusal extends Error {
  override readonly name = 'Refusal'
  readonly code = 'busy'
}

function createFunctions() {
  const notes: string[] = []
  return {
    types: (...args: unknown[]) => args.map(String),
    note: (text: string) => [...notes.slice(0, notes.push(text))],
    text: (length: number) => 'x'.repeat(length),
    refuse: () => Promise.reject(new Refusal('not now')),
    hang: () => new Promise<void>(() => {}),
  }
}

async function socketPair(): Promise<Socket[]> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
  const [accepted] = await once(server, 'connection')
  server.close()
  onTestFinished(() => void client.destroy())
  return [client, accepted]
}

const overSocket = async () => (await socketPair()).map(socket => socketChannel(socket, 1_000))
const overPorts = async () => Object.values(new MessageChannel()).map(threadChannel)

function join([near, far]: RpcChannel[], options: RpcOptions = {}) {
  const client = connectRpc<ReturnType<typeof createFunctions>>(near!, {}, options)
  onTestFinished(() => client.close())
  return { ...client, server: connectRpc(far!, createFunctions(), options) }
}

describe.each([
  ['a socket', overSocket],
  ['message ports', overPorts],
])('calls over %s', (_name, channels) => {
  it('keep undefined apart from null', async () => {
    expect(await join(await channels()).call.types(undefined, null, 1)).toEqual(['undefined', 'null', '1'])
  })

  it('start in the order in which they were sent, also among notifications', async () => {
    const { call, notify } = join(await channels())
    void call.note('a')
    notify('note', 'b')
    expect(await call.note('c')).toEqual(['a', 'b', 'c'])
  })

  it('keep the class and the fields of an error', async () => {
    const refused = join(await channels(), { errors: { Refusal } }).call.refuse()
    await expect(refused).rejects.toBeInstanceOf(Refusal)
    await expect(refused).rejects.toMatchObject({ code: 'busy', message: 'not now' })
  })

  it('reject when the other side closes, and afterwards', async () => {
    const { call, server } = join(await channels())
    const pending = call.hang()
    server.close()
    await expect(pending).rejects.toBeInstanceOf(ConnectionLost)
    await expect(call.text(1)).rejects.toBeInstanceOf(ConnectionLost)
  })

  it('are bounded in time and number', async () => {
    const { call } = join(await channels(), { maxCalls: 1 })
    call.hang().catch(() => {})
    await expect(call.text(1)).rejects.toThrow('1 calls are in progress')
    await expect(join(await channels(), { timeoutMs: 10 }).call.hang()).rejects.toThrow('no answer to hang')
  })

  it('do not reach inherited functions', async () => {
    await expect(join(await channels()).call.toString()).rejects.toThrow('there is no call "toString"')
  })
})

describe('a socket', () => {
  it('fails only the call whose request or result is too long', async () => {
    const { call } = join(await overSocket())
    await expect(call.note('x'.repeat(1_000))).rejects.toThrow('more than 1000 characters')
    await expect(call.text(1_000)).rejects.toThrow('more than 1000 characters')
    expect(await call.text(1)).toBe('x')
  })

  it.each(['x'.repeat(1_001), 'null\n', '{\n', '{"t":"q","a":1}\n'])('is closed by bad input %#', async text => {
    const [client, accepted] = await socketPair()
    client!.on('error', () => {}).write(text)
    expect(await connectRpc(socketChannel(accepted!, 1_000)).closed).toBeInstanceOf(ConnectionLost)
  })
})

describe('the channel to a child process', () => {
  function connectChild(program: string, ...args: string[]) {
    const child = spawn(program, args, { cwd: import.meta.dirname, stdio: ['ignore', 'ignore', 'inherit', 'ipc'] })
    onTestFinished(() => void child.kill())
    return connectRpc<ReturnType<typeof createFunctions>>(ipcChannel(child, undefined, 1_000)).call
  }

  it('fails only the call whose request or result is too long', async () => {
    const script = `
      import { ipcChannel } from './channels.ts'
      import { connectRpc } from './connection.ts'
      connectRpc(ipcChannel(process, undefined, 1_000), { text: length => 'x'.repeat(length) })`
    const call = connectChild(process.execPath, '--input-type=module', '--eval', script)
    await expect(call.note('x'.repeat(1_000))).rejects.toThrow('more than 1000 bytes')
    await expect(call.text(1_000)).rejects.toThrow('more than 1000 bytes')
    for (const _ of Array(10)) expect(await call.text(900)).toHaveLength(900)
  })

  it('refuses calls that pile up', async () => {
    const call = connectChild('sleep', '600')
    const calls = Array.from({ length: 2_000 }, () => call.note('x'.repeat(900)))
    await expect(Promise.all(calls)).rejects.toThrow('the peer does not read')
  })
})
