import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { thisProcess } from '../../../runtime/node-process.ts'
import { DirectConnections } from './direct.ts'

const PEER = '127.64.0.2'

/** Opens a connection to the peer and closes it, which leaves a socket that is not established. */
async function knock(port: number): Promise<void> {
  await once(connect(port, PEER).end().resume(), 'close')
}

test.runIf(process.platform === 'linux')(
  'a connection that is closing is traffic, unless it is older than the hold',
  async () => {
    const peer = createServer(socket => socket.resume()).listen(0, PEER)
    onTestFinished(() => void peer.close())
    await once(peer, 'listening')
    const { port } = peer.address() as AddressInfo
    await knock(port)
    const config = {
      name: 'own',
      client: {},
      nodes: [{ name: 'peer', host: PEER, peerId: 'id' }],
    } as unknown as SidecarConfig
    const direct = new DirectConnections(config, withoutUdp())
    expect(direct.hasTraffic).toBe(false)
    await knock(port)
    await expect.poll(() => direct.hasTraffic, { timeout: 5_000 }).toBe(true)
    expect(direct.connections).toEqual([])
  },
)

/** Other programs of the machine may have UDP sockets, which count as traffic. So only the tables of TCP are shown. */
function withoutUdp(): typeof thisProcess {
  const procFolder = mkdtempSync(join(tmpdir(), 'trellis-proc-'))
  onTestFinished(() => rmSync(procFolder, { recursive: true }))
  mkdirSync(join(procFolder, 'net'))
  symlinkSync('/proc/net/tcp', join(procFolder, 'net/tcp'))
  return { ...thisProcess, procFolder }
}
