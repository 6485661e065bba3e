import { cpSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { exitCodes } from '../api/results/verdict.ts'
import { parseRunRecord } from '../chaos/journal/record-file.ts'
import { judge } from '../chaos/verdict/judge.ts'
import { exampleOf } from './guide-examples.ts'
import { type CommandLine, commandLine, realNodes } from './local/command-line.ts'
import { commandsOf, repository } from './readme-commands.ts'
import { throwIfOverloaded } from './support/overload.ts'

const read = (path: string): string => readFileSync(join(repository, path), 'utf8')
const page = read('docs/start/tutorial.md')
const [beforeFix = '', buggyLine = '', fixedLine = '', afterFix = ''] = page.split(/```diff\n-(.*)\n\+(.*)\n```/)
const commandsIn = (markdown: string): string[] => commandsOf(markdown, /^trellis /).map(({ command }) => command)
const blocksIn = (markdown: string, language: string): string[] =>
  [...markdown.matchAll(new RegExp(`\`\`\`${language}\n(.*?)\`\`\``, 'gs'))].map(([, text]) => text!)

let cli: CommandLine

/** Copies the folder that the page names into the working directory of the commands, until the test ends. */
function copyExample(): void {
  cli = commandLine({ ...realNodes, TRELLIS_RUNS: 'runs' })
  onTestFinished(cli.remove)
  const [, example] = /^cp -r (\S+) (\S+)\ncd \2$/m.exec(page)!
  cpSync(join(repository, example!), cli.folder, { recursive: true })
}

/** Runs the commands in a part of the page, checks their exit codes and the findings it quotes, and returns their output. */
async function follow(markdown: string, verdictCode: number): Promise<string> {
  let output = ''
  for (const command of commandsIn(markdown)) {
    const { code, stdout, stderr } = await cli.shell(`set -o pipefail; ${command}`).ended
    if (code === exitCodes.inconclusive) throwIfOverloaded(judge(parseRunRecord(cli.read('run.json'))))
    expect(code, `${command}\n${stdout}${stderr}`).toBe(command.startsWith('trellis chaos run') ? verdictCode : 0)
    output += stdout
  }
  const quoted = blocksIn(markdown, 'text').flatMap(text => text.match(/^[✔✘○]( \w+)+/gm) ?? [])
  expect(quoted).not.toEqual([])
  for (const finding of quoted) expect(output).toContain(finding)
  return output
}

test('the page quotes the files of the example', () => {
  expect(blocksIn(page, 'yaml')).toEqual(
    ['testnet', 'experiment'].map(name => read(`examples/tutorial/${name}.yaml`).replace(/^.*?(?=^spec:)/ms, '')),
  )
})

test('the client fails, its log shows why, and it passes with the fix', async () => {
  copyExample()
  const failure = await follow(beforeFix, 1)
  expect(failure).toContain('✘ Failed')
  const changes = failure.match(/(?<=^[\d:.]{12} )(connected to|lost)(?= validator-\d$)/gm)
  expect(changes).toEqual(['connected to', 'connected to', 'connected to', 'lost', 'lost'])
  expect(cli.read('junit.xml')).toContain('<failure')
  expect(globSync('runs/*/logs/*.log', { cwd: cli.folder })).toHaveLength(4)

  // The guides on reports and on failed runs have commands for such a moment.
  const [aboutLogs = ''] = /### Find the logs.*?\n### /s.exec(read('docs/guides/run-failed.md')) ?? []
  expect(commandsIn(aboutLogs)).toHaveLength(2)
  const commands = [...exampleOf('docs/guides/reports.md').commands(), ...commandsIn(aboutLogs)]
  for (const command of commands)
    expect(await cli.shell(command).ended, command).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/Failed|connected to/),
    })

  cli.file('client.mjs', cli.read('client.mjs').replace(buggyLine, fixedLine))
  await follow(afterFix, 0)
  expect(cli.read('junit.xml')).not.toContain('<failure')
  expect(JSON.parse((await cli.run('status', '-o', 'json')).stdout)).toEqual([])
})
