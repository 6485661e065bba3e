// Runs the commands of README.md in their order against real nodes. test/cluster runs those that need a cluster.
// @module-tag full
// @module-tag judging

import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { exitCodes } from '../api/verdict.ts'
import { parseRunRecord } from '../chaos/record.ts'
import { judge } from '../chaos/verdict/judge.ts'
import { type CommandLine, commandLine, realNodes } from './local/command-line.ts'
import { readmeCommands, repository } from './readme-commands.ts'
import { throwIfOverloaded } from './support/overload.ts'

const root = repository
const here = readmeCommands.flatMap(({ tier, command }) => (tier === 'machine' ? [command] : []))
const trellis = here.filter(command => command.startsWith('bin/trellis '))

let cli: CommandLine
/** Working directory of the commands, so that they write nothing into the repository. */
let folder: string
beforeAll(() => {
  cli = commandLine(realNodes)
  folder = cli.folder
  for (const name of ['bin', 'examples']) symlinkSync(join(root, name), join(folder, name))
})
afterAll(() => cli.remove())

/** A search with a new seed, for as long as the machine allows, would test something else each time. */
const repeatable = (command: string): string =>
  command.startsWith('bin/trellis explore ') ? `${command} --seed readme --runs 1 --jobs 1` : command

test('the commands are found', () => {
  expect(trellis.length).toBeGreaterThanOrEqual(7)
})

test.each(trellis)('%s', async command => {
  const { code, stdout, stderr } = await cli.shell(repeatable(command)).ended
  if (code === exitCodes.inconclusive && command.includes('--record run.json'))
    throwIfOverloaded(judge(parseRunRecord(cli.read('run.json'))))
  // One run has too few faults for a pass.
  if (command !== repeatable(command)) expect(stdout).toMatch(/nothing found with [1-9]\d* faults? in 1 run/)
  expect(code, stdout + stderr).toBe(command === repeatable(command) ? 0 : exitCodes.inconclusive)
})

test('README leaves nothing running', async () => {
  const { stdout } = await cli.run('status', '-o', 'json')
  expect(JSON.parse(stdout)).toEqual([])
})
