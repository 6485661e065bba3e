// Which tests the tiers and a change select, in this repository as it is.
// @module-tag gate
import { describe, expect, test } from 'vitest'
import { bundleSources } from '../bundles.ts'
import { indexTests, readSources } from './affected.ts'
import { selectTests } from './selection.ts'
import { allowedSkips } from './tally.ts'

const pathsOf = async (...args: string[]) => (await selectTests(args, {})).files.map(({ path }) => path)
const testFiles = (names: string) => names.split(' ').map(name => `${name}.test.ts`)
const sources = await readSources()
const affectedTests = indexTests(sources)

describe('the tiers', () => {
  test('the full tier has every test file that git knows', async () => {
    const known = [...sources.keys()].filter(path => /\.(test|spec)\.\w+$/.test(path))
    expect(await pathsOf('full')).toEqual(known.sort())
  })

  test('the gate has all of `npm test`, and a case of every real part', async () => {
    const everyday = await pathsOf('everyday')
    expect(everyday).toEqual(expect.arrayContaining(testFiles('test/everyday/story chaos/verdict/judge')))
    expect(everyday).not.toContain('tools/ci/reporter.test.ts')
    const parts =
      'test/agent/partition.kernel test/clients/cometbft test/web/page test/release/install test/operator/life.api'
    const cluster = 'test/cluster/cases/quickstart'
    const gate = await pathsOf('gate')
    expect(gate).toEqual(expect.arrayContaining([...everyday, ...testFiles(`${parts} ${cluster}`)]))
    expect(gate).not.toContain('test/cluster/cases/life.test.ts')
  })

  test('run the same tests whatever the environment says, and never in the cluster of KUBECONFIG', async () => {
    const { env } = await selectTests(['gate'], { HOME: '/h', KUBECONFIG: '/production', TRELLIS_SEED: '7' })
    expect(env).toEqual({ HOME: '/h', CI: 'true' })
    await expect(selectTests(['gate', 'api'], {})).rejects.toThrow('a tier always runs the same tests')
  })

  test('allow skips only of tests that exist', () => {
    for (const { path, name } of allowedSkips) expect(sources.get(path), path).toContain(name.split(' > ').at(-1))
  })
})

describe('a change', () => {
  // Joined here, or this file would depend on the paths itself.
  test.each([
    ['web light worker.ts', 'test/web/page test/web/light-node test/cluster/cases/quickstart', 'test/process/kill'],
    ['web page.css', 'test/web/page test/release/install', 'test/clients/cometbft test/cluster/cases/life'],
    ['clients cometbft api.ts', 'test/clients/cometbft test/cluster/cases/clients', 'test/web/page test/process/kill'],
    [
      'node peers policy.ts',
      'node/peers/policy test/process/hostile test/process/simulated-peers',
      'test/chart/values',
    ],
    ['sim stubs tcp.ts', 'test/everyday/story test/process/simulated-attacks', 'test/clients/cometbft'],
    ['runtime network server.ts', 'test/agent/lease.kernel test/cluster/cases/chaos-partition', 'test/process/hostile'],
    ['operator main.ts', 'test/operator/process.api test/cluster/cases/life', 'test/clients/cometbft'],
    ['tui dashboard.ts', 'test/watch/watch test/watch/terminal', 'test/clients/cometbft test/process/kill'],
    ['charts trellis values.yaml', 'test/chart/templates test/cluster/cases/quickstart', 'test/process/kill'],
    ['examples chaos halves.yaml', 'test/process/simulated-examples', 'test/chart/values'],
    ['test chart golden defaults.yaml', 'test/chart/templates', 'test/web/page'],
    ['.github workflows ci.yaml', 'test/workflows', 'test/web/page'],
    ['.dockerignore', 'test/cluster/cases/images', 'test/web/page'],
    ['cli views status.ts', 'local/advice tools/names', 'test/process/hostile'],
    ['README.md', 'test/readme test/cluster/cases/quickstart', 'test/web/page'],
  ])('to %s selects the tests that use it', (words, selected, others) => {
    const affected = affectedTests([words.replaceAll(' ', '/')])
    expect(testFiles(selected).filter(path => !affected.has(path))).toEqual([])
    expect(testFiles(others).filter(path => affected.has(path) || !sources.has(path))).toEqual([])
  })

  test('to the dependencies selects every test, and no change selects none', async () => {
    expect([...affectedTests(['package-lock.json'])].sort()).toEqual(await pathsOf('full'))
    expect(affectedTests([]).size).toBe(0)
  })

  test('to any source of a program selects a test that runs the program', () => {
    for (const path of Object.values(bundleSources).flatMap(paths => paths.filter(path => sources.has(path))))
      expect([...affectedTests([path])], path).toContainEqual(expect.stringMatching(/^test\//))
  })

  test('names a path that does not exist', async () => {
    await expect(selectTests(['changed', 'nowhere'], {})).rejects.toThrow('nowhere is no file or folder')
  })
})
