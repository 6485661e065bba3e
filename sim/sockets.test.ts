import { beforeEach, expect, test } from 'vitest'
import {
  createProcess,
  endProcess,
  kernelOf,
  pauseProcess,
  play,
  resumeProcess,
  runnerProcess,
  type SimulatedProcess,
  schedule,
  virtualNow,
} from './clock.ts'
import {
  connectSocket,
  openPort,
  receiveConnect,
  receiveSegment,
  resetSockets,
  type SimulatedSocket,
  setHostMap,
} from './sockets.ts'
import { attachWire } from './wire.ts'

let server: SimulatedProcess
beforeEach(() => {
  server = createProcess(1, 1)
  setHostMap({ addresses: ['client', 'server'], delayMs: () => 49 })
  attachWire(({ from, packet }) => {
    if (packet.kind === 'connect') receiveConnect(packet.socket, packet.port, from)
    if (packet.kind === 'segment') receiveSegment(packet.socket, packet.segment)
  })
})

/** What a client receives within a second from a server that sends 50,000 bytes on port 80 and closes. */
async function download(address = 'server', port = 80): Promise<string[]> {
  const start = virtualNow()
  const received: string[] = []
  const answer = (socket: SimulatedSocket): void => {
    socket.write(new Uint8Array(50_000))
    socket.close('closed')
  }
  schedule(server, 0, () => openPort(80, answer))
  schedule(runnerProcess, 200, () => {
    connectSocket(address, port).onSegment = segment =>
      received.push(`${segment.kind === 'data' ? segment.bytes.length : segment.kind} at ${virtualNow() - start}`)
  })
  schedule(runnerProcess, 1_000, () => {})
  await play(() => virtualNow() >= start + 1_000)
  return received
}

test('a large write takes several round trips of the link, and the end follows it', async () => {
  expect(await download()).toEqual(['14480 at 202', '28960 at 302', '6560 at 402', 'closed at 402'])
})

test('a closed port and an unknown address refuse', async () => {
  expect(await download('server', 81)).toEqual(['reset at 202'])
  expect(await download('elsewhere')).toEqual(['reset at 201'])
})

test('a paused process accepts when it continues', async () => {
  schedule(kernelOf(1), 100, () => pauseProcess(server))
  schedule(kernelOf(1), 500, () => resumeProcess(server))
  expect((await download())[0]).toBe('14480 at 501')
})

test('a kill resets connections that were not accepted yet', async () => {
  schedule(kernelOf(1), 100, () => pauseProcess(server))
  schedule(kernelOf(1), 500, () => {
    endProcess(server)
    resetSockets()
  })
  expect(await download()).toEqual(['reset at 501'])
})
