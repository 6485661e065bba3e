// Keeps a Lodestar connected to its peers. Version 1.5.1 has no static peers, and takes a new identity at each start, which this
// reads from the folder of the peer. So it works on one machine only.
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'

const [api, peers = ''] = process.argv.slice(2)

async function dial([name, address]) {
  const { id } = JSON.parse(readFileSync(`../../${name}/data/consensus/peer_id.json`))
  const { data } = await (await fetch(`${api}/eth/v1/node/peers?state=connected`)).json()
  if (data.some(({ peer_id }) => peer_id === id)) return
  await fetch(`${api}/eth/v1/lodestar/connect_peer?peerId=${id}&multiaddr=${address}`, { method: 'POST' })
}

// A dial fails while either side is starting or cut off, and the next round repeats it.
for (; ; await sleep(2000)) await Promise.allSettled(peers.split(',').map(peer => dial(peer.split('='))))
