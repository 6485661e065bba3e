import { expect, test } from 'vitest'
import { addedPaths } from './added-files.ts'

test('a replacement gets what the client has added, and no mount or file of ours', () => {
  const added = '/db /db/1 /var /var/lib /var/lib/trellis /var/lib/chain /etc /etc/trellis /etc/hosts /root/.chain'
  const changes = [...added.split(' ').map(Path => ({ Path, Kind: 1 })), { Path: '/root', Kind: 0 }]
  expect(addedPaths(changes, ['/var/lib/trellis'])).toEqual(['/db', '/var/lib/chain', '/root/.chain'])
})

test('further paths count once, unless they are in a volume of the node or have one in them', () => {
  const further = ['/db/deep/file', '/etc/chain.toml', '/data/old', '/var']
  expect(addedPaths([{ Path: '/db', Kind: 1 }], ['/data', '/var/lib/trellis'], further)).toEqual([
    '/db',
    '/etc/chain.toml',
  ])
})
