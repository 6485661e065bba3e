import { expect, test } from 'vitest'
import { mountsWithin } from './volumes.ts'

test("only a volume that another image declares inside one of the node's gets a part of that", () => {
  const mounts = [{ target: '/data', place: 'a' }, { target: '/data/keys', place: 'b/node0' }, { target: '/data/tmp' }]
  const declared = ['/data', '/data/db/', '/data/keys/p2p', '/data/tmp/x', '/database', '/']
  expect(mountsWithin(declared, mounts)).toEqual([
    { target: '/data/db', place: 'a/db' },
    { target: '/data/keys/p2p', place: 'b/node0/p2p' },
  ])
})
