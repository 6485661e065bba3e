// Makes the links between the nodes of examples/attach/network.sh cuttable without a firewall.
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Server } from 'node:net'
import { join } from 'node:path'

export const cutCommands = { cut: ['touch', 'cut-{name}-{other.name}'], heal: ['rm', 'cut-{name}-{other.name}'] }

/**
 * Leads each connection of the nodes in `data` through a relay, which is closed while `folder` has the file `cut-NODE-OTHER`.
 * Returns the function that ends the relays.
 */
export async function relayPeers(data: string, folder: string, host: string): Promise<() => void> {
  const relays: Server[] = []

  async function relayed(node: string, peer: string): Promise<string> {
    const isCut = (): boolean => existsSync(join(folder, `cut-${node}-node${peer.at(-2)}`))
    const relay = createServer(near => {
      const ends = [near, connect(Number(peer.slice(-5)), host)] as const
      const close = (): void => void ends.map(end => end.destroy())
      for (const [index, end] of ends.entries()) {
        end.on('error', close).on('close', close)
        end.on('data', bytes => (isCut() ? close() : ends[1 - index]?.write(bytes)))
      }
    })
    relays.push(relay)
    await once(relay.listen(0, host), 'listening')
    return peer.replace(/\d+$/, String((relay.address() as AddressInfo).port))
  }

  for (const node of ['node0', 'node1', 'node2', 'node3']) {
    const file = join(data, node, 'peers')
    const peers = readFileSync(file, 'utf8').trim().split(',')
    writeFileSync(file, (await Promise.all(peers.map(peer => relayed(node, peer)))).join())
  }
  return () => {
    for (const relay of relays) relay.close()
  }
}
