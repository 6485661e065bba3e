import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Command } from 'commander'
import { expect, test } from 'vitest'
import { plain } from '../foundation/text/theme.ts'
import { commandPathOf, examples } from './examples.ts'
import { buildCommands, main } from './program.ts'
import type { Terminal } from './terminal.ts'

function recorder(): Terminal & { readonly text: () => string } {
  let text = ''
  const add = (more: string): void => {
    text += more
  }
  return {
    env: {},
    program: 'trellis',
    columns: 80,
    rows: undefined,
    live: false,
    paint: plain,
    errorPaint: plain,
    out: add,
    write: add,
    err: add,
    text: () => text,
  }
}

const program = buildCommands(recorder(), () => {})
function* visible(command: Command): Generator<Command> {
  for (const child of command.createHelp().visibleCommands(command)) {
    yield child
    yield* visible(child)
  }
}
const commands = [...visible(program)]

test('the help fits a screen of 80x24 and leaves a line for the prompt', async () => {
  const terminal = recorder()
  expect(await main(['--help'], terminal)).toBe(0)
  const lines = terminal.text().trimEnd().split('\n')
  expect(lines.length).toBeLessThanOrEqual(23)
  for (const line of lines) expect(line.length, line).toBeLessThanOrEqual(80)
  for (const { parent, name } of commands.map(each => ({ parent: each.parent, name: each.name() })))
    if (name === 'uninstall') expect(terminal.text()).toMatch(/^ {2}install .*; see also uninstall$/m)
    else if (name === 'shrink') expect(terminal.text()).toMatch(/^ {2}explore .*; see also shrink$/m)
    else if (parent === program) expect(terminal.text()).toMatch(new RegExp(`^  ${name} +\\S`, 'm'))
})

test('every command has examples, and every example has a command', () => {
  expect(Object.keys(examples).sort()).toEqual(commands.map(commandPathOf).sort())
})

test.each(Object.entries(examples).flatMap(([path, list]) => list.map(({ line }) => [line, path] as const)))(
  '%s can be typed',
  (line, path) => {
    const words = /\btrellis ([^|)]+)/.exec(line)![1]!.trim().split(/ +/)
    const of = commands.find(
      command => commandPathOf(command) === words.slice(0, commandPathOf(command).split(' ').length).join(' '),
    )
    const command = commands.find(each => each.parent === of && each.name() === words[1]) ?? of
    expect(command && commandPathOf(command).startsWith(path)).toBe(true)
    const depth = commandPathOf(command!).split(' ').length
    expect(command!.parseOptions(words.slice(depth)).unknown).toEqual([])
  },
)

test.each([
  [['statsu'], 'Did you mean status?'],
  [['nodes', '--wtch'], 'Did you mean --watch?'],
  [['run', 'cut.yaml', '--on', 'net.yaml'], 'Did you mean `trellis chaos run`?'],
  [['reprot'], 'Did you mean `trellis chaos report`?'],
  [['explore', 'net.yaml', '--detach'], "unknown option '--detach'"],
  [['plan', 'examples/quickstart.yaml', '-n', 'lab'], 'kubectl diff'],
  [['plan', 'examples/attach/pods/testnet.yaml'], 'needs a cluster'],
  [['dump', '-o', 'net.tar.gz'], 'write `-o FOLDER`'],
  [['chaos', 'explore'], 'Did you mean `trellis explore`?'],
  [['stop'], 'Did you mean `trellis down`?'],
  [['chaos', 'lst'], 'Did you mean list?'],
  [['dump', '--outptu', 'x'], 'Did you mean --output?'],
])('%j: %s', async (args, says) => {
  const terminal = recorder()
  expect(await main(args, terminal)).toBe(3)
  expect(terminal.text()).toContain(says)
})

test('a file with a namespace is refused on this machine, with what to do', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-program-'))
  try {
    const file = join(folder, 'net.yaml')
    const text = readFileSync(new URL('../examples/quickstart.yaml', import.meta.url), 'utf8')
    writeFileSync(file, text.replace(/^( *)name: quickstart$/m, '$&\n$1namespace: lab'))
    const terminal = recorder()
    expect(await main(['up', file], { ...terminal, env: { HOME: folder } })).toBe(3)
    expect(terminal.text()).toMatch(
      /`metadata.namespace: lab`, and testnets on this machine have no namespace; .*--context/,
    )
  } finally {
    rmSync(folder, { recursive: true })
  }
})

test('version has output for programs', async () => {
  const terminal = recorder()
  expect(await main(['version', '-o', 'json'], terminal)).toBe(0)
  expect(JSON.parse(terminal.text())).toEqual({
    trellis: expect.stringMatching(/^\d+\.\d+\.\d+/),
    api: 'trellis.dev/v1alpha1',
    node: process.versions.node,
    system: `${process.platform}-${process.arch}`,
  })
})
