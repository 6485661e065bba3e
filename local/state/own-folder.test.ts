import { execFileSync, spawn } from 'node:child_process'
import {
  cpSync,
  globSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { makeTestnet, temporaryRoot } from '../../test/local/testnet-folder.ts'
import { takeDown } from '../stop/take-down.ts'
import { claimFolder, idOfFolder, isUnused, keepFromNowOn, listFolders, removeFolder } from './own-folder.ts'
import { isAlive, refOf } from './process-identity.ts'
import { writeRecord } from './record.ts'
import { markFile, nodeConfigFile, recordFile } from './state-folder.ts'
import { chooseTestnet } from './testnets.ts'

let root = ''
let folder = ''
beforeEach(() => {
  const temporary = temporaryRoot()
  root = temporary.root
  folder = join(root, 'net')
  vi.stubEnv('TRELLIS_HOME', root)
  return () => {
    vi.unstubAllEnvs()
    temporary.remove()
  }
})

function write(path: string, text = 'mine') {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
}
const allPaths = () => globSync(['**', '**/.*'], { cwd: root }).sort()
const down = (keepData = false) => takeDown(chooseTestnet(root, 'net'), keepData, () => {})

test.for<[string, () => unknown]>([
  ['a folder with sources', () => write(join(folder, 'main.go'))],
  ['an empty folder', () => mkdirSync(folder)],
  ['a file', () => write(folder)],
  ['a link that leads nowhere', () => symlinkSync('gone', folder)],
  ["another program's testnet.json", () => write(recordFile(folder), '{"version":1,"name":"net","nodes":[]}')],
  ["another program's nodes", () => write(nodeConfigFile(folder, 'a-0'), '{"name":"a-0","testnet":"net"}')],
  ['a file with the name `unused`', () => write(join(folder, 'unused'), '')],
  [
    'a pipe with the name of the record',
    () => {
      mkdirSync(folder)
      execFileSync('mkfifo', [recordFile(folder)])
    },
  ],
  [
    "a link to a testnet's folder",
    async () => {
      await makeTestnet(join(root, 'elsewhere'), 'net', ['good-0'])
      symlinkSync('elsewhere/net', folder)
    },
  ],
  [
    "the user's copy of a testnet's folder",
    async () => {
      await makeTestnet(root, 'original', ['good-0'])
      cpSync(join(root, 'original'), folder, { recursive: true })
    },
  ],
])('%s is not listed, used or deleted', async ([, make]) => {
  await make()
  const before = allPaths()
  expect(listFolders(root)).not.toContain('net')
  expect(() => chooseTestnet(root, 'net')).toThrow('is not the folder of a testnet')
  expect(() => claimFolder(root, 'net')).toThrow('is not the folder of a testnet')
  removeFolder(folder)
  expect(allPaths()).toEqual(before)
})

test('a path is not the name of a testnet', async () => {
  await makeTestnet(root, 'net', ['good-0'])
  expect(() => chooseTestnet(join(root, 'other'), '../net')).toThrow('there is no testnet')
})

test('a testnet leaves the state root as it was, also its mode', async () => {
  execFileSync('chmod', ['755', root])
  await makeTestnet(root, 'net', ['good-0'])
  await down()
  expect([readdirSync(root), statSync(root).mode & 0o777]).toEqual([[], 0o755])
})

test("what the user has put into a testnet's folder stays, and the name can be used again", async () => {
  await makeTestnet(root, 'net', ['good-0'])
  const theirs = ['runs/1/verdict.json', 'saved.tgz', 'testnet.json.bak']
  for (const path of theirs) write(join(folder, path))
  await down()
  expect(readdirSync(folder)).toEqual(['.trellis-testnet', 'runs', 'saved.tgz', 'testnet.json.bak'])
  expect(listFolders(root)).toEqual([])
  expect([claimFolder(root, 'net'), isUnused(folder)]).toEqual([true, true])
})

test.for([true, false])('a slow `down` spares a testnet that was started since (keeping data: %s)', async keepData => {
  await makeTestnet(root, 'net', ['good-0'])
  const seen = chooseTestnet(root, 'net')
  await down()
  const record = await makeTestnet(root, 'net', ['good-0'])
  writeRecord(folder, { ...record, createdAt: record.createdAt + 1, supervisor: refOf(process.ppid)! })
  await takeDown(seen, keepData, () => {})
  expect(chooseTestnet(root, 'net').standing).toBe('running')
})

test('`down` in a copy of the state root spares the processes of the original, which may be moved', async () => {
  const supervisor = spawn('sleep', ['600'])
  onTestFinished(() => void supervisor.kill())
  const record = await makeTestnet(join(root, 'original'), 'net', ['good-0'])
  const process = refOf(supervisor.pid!)!
  const nodes = record.nodes.map(node => ({ ...node, process }))
  writeRecord(join(root, 'original/net'), { ...record, supervisor: process, nodes })
  cpSync(join(root, 'original/net'), folder, { recursive: true })
  expect(chooseTestnet(root, 'net').standing).toBe('stopped')
  await down()
  expect(isAlive(process)).toBe(true)

  renameSync(join(root, 'original'), join(root, 'moved'))
  expect(chooseTestnet(join(root, 'moved'), 'net').standing).toBe('running')
})

test('restored data are kept only once they have been checked', async () => {
  const restore = async () => {
    const record = await makeTestnet(root, 'net', ['good-0'])
    writeRecord(folder, { ...record, restored: { path: 'saved.tgz', nodes: ['good-0'] } })
  }
  await restore()
  await down(true)
  expect(listFolders(root)).toEqual([])
  await restore()
  keepFromNowOn(folder)
  await down(true)
  expect(listFolders(root)).toEqual(['net'])
})

describe('a folder from a release without marks', () => {
  beforeEach(async () => {
    await makeTestnet(root, 'net', ['good-0'])
    rmSync(markFile(folder))
  })

  test('is recognized by its record, and deleted', async () => {
    await down()
    expect(readdirSync(root)).toEqual([])
  })

  test("is recognized by a node's configuration if its record was deleted", () => {
    rmSync(recordFile(folder))
    const config = { name: 'good-0', testnet: 'net', dataDir: '/data', adminToken: 'ab' }
    write(nodeConfigFile(folder, 'good-0'), JSON.stringify(config))
    expect(listFolders(root)).toEqual(['net'])
  })

  test('gets a mark, but not the id of the start that resumes it', () => {
    expect(claimFolder(root, 'net', 'new')).toBe(false)
    expect(idOfFolder(folder)).toMatch(/^[0-9a-f]{12}$/)
  })
})
