#!/usr/bin/env bash
# @libp2p/yamux 8.0.3 answers every data frame with a window update, however little of the window it used. 100 messages of one
# byte use 0.04 % of the 256 KiB that a stream begins with, and a receiver that has nothing to say sends 100 frames back. For
# gossip of small messages that doubles the packets. Version 8.0.16 no longer has this bug.
#
# Output seen:
#   100 bytes in 100 messages, 100 window updates of 1200 bytes
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --ignore-scripts --prefix . @libp2p/yamux@8.0.3 @libp2p/utils@7.4.1 "node-linux-$(node -p process.arch)@26.10.0"
cat > count.mjs <<'END'
import { once } from 'node:events'
import { multiaddrConnectionPair } from '@libp2p/utils'
import { yamux } from '@libp2p/yamux'

const [client, server] = multiaddrConnectionPair()
const factory = yamux({ enableKeepAlive: false })()
const accepted = once(factory.createStreamMuxer(server), 'stream')
const sending = await factory.createStreamMuxer(client).createStream()
const [{ detail: receiving }] = await accepted

let [updates, updateBytes, messages] = [0, 0, 0]
const send = server.send.bind(server)
server.send = frame => {
  // The second byte of a header is the type of its frame.
  if (frame.subarray()[1] === 1) [updates, updateBytes] = [updates + 1, updateBytes + frame.byteLength]
  return send(frame)
}
for (; messages < 100; messages++) {
  const arrived = once(receiving, 'message')
  sending.send(new Uint8Array(1))
  await arrived
}
console.log(`${messages} bytes in ${messages} messages, ${updates} window updates of ${updateBytes} bytes`)
END
seen=$(node_modules/.bin/node count.mjs)
echo "$seen"
[ "$seen" = '100 bytes in 100 messages, 100 window updates of 1200 bytes' ]
