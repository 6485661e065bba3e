// @module-tag full
// @module-tag judging
// Power losses of a client that keeps its chain at a path of its image. The tests share one testnet, in this order.
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type CommandLine, commandLine, experimentYaml } from '../local/command-line.ts'
import { enginePrograms, startEngine, type TestEngine } from './engines.ts'
import { testImage } from './images.ts'

const programs = await enginePrograms()
if ('missing' in programs) console.warn(`skipped: ${programs.missing}`)

describe.skipIf('missing' in programs)('a power loss in a container', () => {
  let own: TestEngine
  let cli: CommandLine
  beforeAll(async () => {
    own = await startEngine()
    cli = commandLine(own.env)
    await testImage(own.engine, 'chain-debian')
    await cli.up(readFileSync(new URL('../fixtures/data-paths.yaml', import.meta.url), 'utf8'))
  })
  afterAll(() => cli?.remove().finally(own.stop))

  test.each([
    ['sound', 'passed', ''],
    ['astray', 'inconclusive', 'astray-0 wrote to /tmp/chain.json'],
    ['careless', 'failed', '/data/chain.json'],
  ])('of the %s node is judged as %s', async (group, result, text) => {
    const fault = `{ name: outage, duration: 1s, powerLoss: {}, select: { groups: [${group}] } }`
    const file = cli.file('run.yaml', experimentYaml('data-paths', fault))
    const { stdout, stderr } = await cli.run('chaos', 'run', file, '-o', 'json')
    expect(JSON.parse(stdout || '{}').result, stderr).toBe(result)
    expect(stdout).toContain(text)
  })
})
