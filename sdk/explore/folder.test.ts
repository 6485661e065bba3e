import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeEach, expect, test, vi } from 'vitest'
import type { TrialRun } from '../../chaos/explore/trial.ts'
import { temporaryRoot } from '../../test/local/testnet-folder.ts'
import { readTestnetFile } from '../documents.ts'
import { verdictWithoutRecord } from '../run.ts'
import { addFailureData, failureStoreOf } from '../run-folder/failure-data.ts'
import { failureDataOf } from '../run-folder/failure-notes.ts'
import { SearchFolder } from './folder.ts'
import type { CommonSettings } from './settings.ts'

const { testnet } = readTestnetFile(join(import.meta.dirname, '../../examples/quickstart.yaml'), undefined)

let search: SearchFolder
let find = ''
beforeEach(() => {
  const { root, remove } = temporaryRoot()
  vi.stubEnv('TRELLIS_HOME', join(root, 'home'))
  search = new SearchFolder(root, {}, {} as CommonSettings, { testnet: root, experiment: root })
  find = join(root, '1-find')
  return () => {
    vi.unstubAllEnvs()
    remove()
  }
})

async function failedRun(name: string) {
  const experiment = { metadata: { name }, spec: { testnet: 'quickstart' } }
  const terms = { experiment: name, isSpare: true }
  return {
    candidate: { testnet, experiment },
    verdict: verdictWithoutRecord(experiment, { result: 'failed', reason: name }),
    journal: name,
    dataFile: await addFailureData(failureStoreOf(process.env), terms, path => writeFile(path, name)),
  } as TrialRun & { dataFile: string }
}

const contents = () => readdirSync(find).map(name => [name, readFileSync(join(find, name), 'utf8')])

test('a smaller form of a find replaces its files and its data', async () => {
  const large = await failedRun('large')
  const small = await failedRun('small')
  search.saveRun('1-find', { ...large, threads: [{ node: 'miner-0', text: 'stack' }] })
  for (const run of [small, small]) search.saveRun('1-find', run)
  expect(JSON.stringify(contents())).not.toContain('large')
  expect(failureDataOf(find)).toBe(small.dataFile)
  expect([large.dataFile, small.dataFile].map(file => existsSync(file))).toEqual([false, true])
})

test('a find keeps its files and its data until its smaller form is written whole', async () => {
  const large = await failedRun('large')
  search.saveRun('1-find', large)
  const before = contents()
  // The name of this node is too long for a file, so the writing ends halfway.
  const small = { ...(await failedRun('small')), threads: [{ node: 'n'.repeat(300), text: '' }] }
  expect(() => search.saveRun('1-find', small)).toThrow('ENAMETOOLONG')
  expect([contents(), existsSync(large.dataFile)]).toEqual([before, true])
})
