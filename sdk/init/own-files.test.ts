import { describe, expect, test } from 'vitest'
import type { UsedFiles } from '../../local/containers/used-files.ts'
import { findKeyFile, findOwnData } from './own-files.ts'

const volume = (source: string, target: string, isWritable = true) => ({ source, target, isWritable })
const shared = volume('/volumes/data', '/data')
const using = (files: Partial<UsedFiles>): UsedFiles => ({
  written: [],
  named: files.folders ?? [],
  folders: [],
  keys: {},
  changes: [],
  mounts: [shared],
  ...files,
})
const changes = (added: string[], ...changed: string[]) =>
  [...changed, ...added].map(path => ({ path, isNew: added.includes(path) }))

describe('the data of a node', () => {
  const logs = volume('/project/logs', '/var/log/chain')

  test.each<[string, (name: string) => Partial<UsedFiles>, string[], boolean?]>([
    ['its folder in a shared volume', it => ({ written: [`/data/${it}/db/1.log`, `/data/${it}/wal`] }), ['/data/a']],
    [
      'its folders below common ones',
      it => ({ written: [`/data/db/${it}/1`, `/data/wal/${it}/1`] }),
      ['/data/db/a', '/data/wal/a'],
    ],
    ['its file beside those of others', it => ({ written: [`/data/${it}.db`] }), ['/data/a.db']],
    [
      'the folder that it names, if no file is open',
      it => ({ folders: ['/data', `/data/${it}`, '/data/common'] }),
      ['/data/a'],
    ],
    ['nothing for a volume of its own', it => ({ written: ['/data/db'], mounts: [volume(it, '/data')] }), []],
    ['nothing that others write too', () => ({ written: ['/data/all.db'] }), [], false],
    [
      'a folder of its image, and no log',
      it => ({
        mounts: [logs],
        written: ['/chain/db/1.log', `/var/log/chain/${it}.log`],
        changes: changes(
          ['/chain/db', '/chain/db/1.log', '/chain/genesis.json', '/var/log', '/var/log/chain'],
          '/chain',
          '/var',
        ),
      }),
      ['/chain'],
    ],
    [
      'what it has added to a folder of the system',
      () => ({
        mounts: [],
        changes: changes(
          ['/root/.chain', '/root/.chain/a', '/root/.chain/a/b', '/etc/chain.toml', '/tmp/x1', '/run/a'],
          '/root',
          '/etc',
          '/tmp',
          '/run',
        ),
      }),
      ['/etc/chain.toml', '/root/.chain', '/tmp'],
    ],
    ['nothing if it writes nothing', () => ({ mounts: [] }), [], false],
  ])('are %s', (_, filesOf, paths, isWipeable = true) => {
    const other = using(filesOf('b'))
    expect(findOwnData(using(filesOf('a')), [other], other.mounts)).toEqual({ paths, isWipeable })
  })

  test('are compared by their source where nodes mount a volume at different paths', () => {
    const other = using({ mounts: [volume('/volumes/data/net/b', '/home')], written: ['/home/db'] })
    expect(findOwnData(using({ written: ['/data/net/a/db'] }), [other], other.mounts).paths).toEqual(['/data/net/a'])
  })
})

describe('the key file of a node', () => {
  const validatorIn = (text: string) => (text.startsWith('key') ? text.replace('key', 'validator') : undefined)
  const keys = { '/data/a/key': 'key a', '/data/b/key': 'key b', '/data/a/p2p': 'other' }

  test('is the one below the folder that only this node names', () => {
    const [a, b] = ['a', 'b'].map(it => using({ keys, folders: ['/data', `/data/${it}`] }))
    expect(findKeyFile(a!, [b!], validatorIn)).toEqual({ path: '/data/a/key', validator: 'validator a' })
  })

  test('is the one that no other node has', () => {
    const [a, b] = ['a', 'b'].map(it => using({ keys: { '/key': `key ${it}` } }))
    expect(findKeyFile(a!, [b!], validatorIn)?.validator).toBe('validator a')
  })

  test('is unknown where nothing shows whose it is', () => {
    const alike = using({ keys, folders: ['/data'] })
    expect(findKeyFile(alike, [{ ...alike }], validatorIn)).toBeUndefined()
    expect(findKeyFile(alike, [], validatorIn)).toBeUndefined()
  })
})
