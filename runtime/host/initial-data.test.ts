import { execSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { restoreInitialData, saveInitialData, whyWipeMisses } from './initial-data.ts'
import { applyFileLoss } from './lose-data.ts'

/** Returns a node before its first start. Its data are a volume, a folder that it will create, and its part of a shared volume. */
function prepareNode() {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'trellis-data-')))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const sh = (line: string): string => execSync(line, { cwd: root, encoding: 'utf8' })
  sh('mkdir -p home data/db all/own all/other; for f in key genesis db/signed; do echo 0 > data/$f; done')
  const dataPaths = ['data', 'later', 'all/own'].map(path => join(root, path))
  const place = { dataDir: join(root, 'home'), dataPaths, sharedPaths: [join(root, 'all')] }
  saveInitialData(place)
  return { root, place, sh }
}

const RUN =
  'mkdir later; rm data/key; for f in data/genesis data/db/signed data/db/c later/c all/own/c all/other/c; do echo 1 > $f; done'

test('a wipe restores the first files, and spares what is kept or belongs to other nodes', () => {
  const { place, sh } = prepareNode()
  sh(RUN)
  saveInitialData(place)
  expect(whyWipeMisses(place, [])).toBeUndefined()
  restoreInitialData(place, ['signed'])
  expect(sh('ls; grep -r . all data | sort').trim().split('\n')).toEqual([
    'all',
    'data',
    'home',
    'all/other/c:1',
    'data/db/signed:1',
    'data/genesis:0',
    'data/key:0',
  ])
})

test('a wipe restores nothing at a path that the node no longer has', () => {
  const { place, sh } = prepareNode()
  sh('rm -r data')
  restoreInitialData({ ...place, dataPaths: place.dataPaths.slice(1) }, [])
  expect(sh('ls')).toBe('all\nhome\n')
})

test('damage matches below each data path, and spares the files of other nodes', () => {
  const { root, place, sh } = prepareNode()
  sh(RUN)
  const lost = applyFileLoss(place.dataDir, { kind: 'damage', file: '**/c', how: 'truncate', at: 0 }, 0, place)
  expect(lost?.files).toEqual(['all/own/c', 'data/db/c', 'later/c'].map(path => join(root, path)))
})

test.runIf(process.platform === 'linux')('a wipe that would miss the chain is refused with its path', async () => {
  const { root, place } = prepareNode()
  expect(whyWipeMisses({ ...place, dataPaths: [] }, [])).toContain('has written nothing that a wipe covers')
  const client = spawn('sh', ['-c', 'exec 5> all/chain; echo; read line'], { cwd: root })
  onTestFinished(() => void client.kill())
  await once(client.stdout, 'data')
  expect(whyWipeMisses(place, [client.pid!])).toContain(`writes to ${root}/all/chain`)
})
