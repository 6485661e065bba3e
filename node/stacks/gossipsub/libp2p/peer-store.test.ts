import { generateKeyPair } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { createLibp2p } from 'libp2p'
import { expect, onTestFinished, test } from 'vitest'
import { boundPeerStore } from './peer-store.ts'

test('records of strangers do not fill the peer store', async () => {
  const libp2p = await createLibp2p()
  onTestFinished(() => libp2p.stop())
  boundPeerStore(libp2p, 10)
  for (let count = 0; count < 40; count++)
    await libp2p.peerStore.merge(peerIdFromPrivateKey(await generateKeyPair('Ed25519')), { protocols: ['/any'] })
  await expect.poll(async () => (await libp2p.peerStore.all()).length, { timeout: 20_000 }).toBeLessThanOrEqual(10)
})
