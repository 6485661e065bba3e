// Runs the commands of README.md in their order against real nodes. test/cluster runs those that need a cluster.
// @module-tag full
// @module-tag judging

import { symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { API_VERSION } from '../api/parsing/metadata.ts'
import { exitCodes } from '../api/results/verdict.ts'
import { parseRunRecord } from '../chaos/journal/record-file.ts'
import { judge } from '../chaos/verdict/judge.ts'
import { exampleOf } from './guide-examples.ts'
import { type CommandLine, commandLine, realNodes } from './local/command-line.ts'
import { readme, readmeCommands, repository } from './readme-commands.ts'
import { throwIfOverloaded } from './support/overload.ts'

const root = repository
const here = readmeCommands.flatMap(({ tier, command }) => (tier === 'machine' ? [command] : []))
const onOwnClient = here.find(command => command.includes('--on mychain.yaml')) ?? ''
const trellis = here.filter(command => command.startsWith('trellis ') && command !== onOwnClient)
const [up, watch, open] = exampleOf('docs/guides/watch.md').commands({
  'open quickstart': 'open quickstart --no-browser',
})

let cli: CommandLine
/** Working directory of the commands, so that they write nothing into the repository. */
let folder: string
beforeAll(() => {
  cli = commandLine(realNodes)
  folder = cli.folder
  symlinkSync(join(root, 'examples'), join(folder, 'examples'))
})
afterAll(() => cli.remove())

/** A search with a new seed, for as long as the machine allows, would test something else each time. */
const repeatable = (command: string): string =>
  command.startsWith('trellis explore ') ? `${command} --seed readme --runs 1 --jobs 1` : command

test('the commands are found', () => {
  expect(trellis.length).toBeGreaterThanOrEqual(7)
  expect(trellis).toEqual(expect.arrayContaining([up, ...exampleOf('docs/guides/search.md').commands()]))
})

/** Runs a command that ends only with an interrupt, until it has printed this. */
async function expectShown(command: string, text: RegExp): Promise<void> {
  const { child, output, ended } = cli.shell(`exec ${command}`)
  onTestFinished(async () => {
    child.kill('SIGINT')
    await ended
  })
  await expect.poll(() => output().stdout + output().stderr, { timeout: 60_000 }).toMatch(text)
}

test.each(trellis)('%s', async command => {
  const { code, stdout, stderr } = await cli.shell(repeatable(command)).ended
  if (code === exitCodes.inconclusive && command.includes('--record run.json'))
    throwIfOverloaded(judge(parseRunRecord(cli.read('run.json'))))
  // One run has too few faults for a pass.
  if (command !== repeatable(command)) expect(stdout).toMatch(/nothing found with [1-9]\d* faults? in 1 run/)
  expect(code, stdout + stderr).toBe(command === repeatable(command) ? 0 : exitCodes.inconclusive)
  if (command === up) await Promise.all([expectShown(watch!, /8\/8/), expectShown(open!, /http:\/\/127\.0\.0\.1:\d+/)])
})

test('the ten lines start a client, the experiment fits it, and a preset starts it too', async () => {
  cli.file('mychain.yaml', /```yaml\n(.*?)```/s.exec(readme)![1]!)
  const client = join(root, 'examples/clients/exec')
  const scripts = {
    // The values of --name, --genesis, --listen, --api and --peers, in the order that chain.mjs takes them.
    mychaind: `exec '${process.execPath}' '${client}/chain.mjs' "$2" "$4" "\${8%:*}" "\${8#*:}" "\${10#*:}" "$6"`,
    'status.sh': `echo "$2" | '${process.execPath}' '${client}/watch.mjs' "http://$1"`,
  }
  for (const [name, line] of Object.entries(scripts))
    writeFileSync(join(folder, name), `#!/bin/sh\n${line}\n`, { mode: 0o755 })
  cli.file('preset.yaml', exampleOf('docs/guides/write-a-preset.md').text)
  const spec = { groups: [{ name: 'validator', role: 'validator', client: { from: './preset.yaml' } }] }
  cli.file(
    'second.yaml',
    JSON.stringify({ apiVersion: API_VERSION, kind: 'Testnet', metadata: { name: 'second' }, spec }),
  )
  const commands = [
    onOwnClient.replace('chaos run', 'plan'),
    ...['mychain', 'second'].map(name => `trellis up ${name}.yaml -d && trellis down ${name}`),
  ]
  const { code, stdout, stderr } = await cli.shell(commands.join(' && ')).ended
  expect(code, stdout + stderr).toBe(0)
})

test('README leaves nothing running', async () => {
  const { stdout } = await cli.run('status', '-o', 'json')
  expect(JSON.parse(stdout)).toEqual([])
})
