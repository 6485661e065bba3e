// Bad input that needs a testnet or a disk. cli/bad-input.test.ts has the rest.
// @module-tag full

import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { findTestnet } from '../../local/state/testnets.ts'
import { callCommand } from './call-command.ts'
import { type CommandLine, commandLine, experimentYaml, testnetYaml } from './command-line.ts'

const good = testnetYaml('net', { good: 2 })
const halves = experimentYaml('net', '{ name: cut, duration: 2s, partition: { shape: halves } }')
const matrix = (field: string, values: string): string => `${halves}  variations: { ${field}: ${values} }\n`
const run = (file: string): string[] => ['chaos', 'run', file]

interface Case {
  readonly name: string
  readonly files?: Readonly<Record<string, string | Uint8Array>>
  readonly args: readonly string[]
  readonly says: RegExp
}

describe('with a running testnet', () => {
  let cli: CommandLine
  beforeAll(async () => {
    cli = commandLine()
    cli.file('a.yaml', good)
    const { code, stderr } = await cli.run('up', 'a.yaml', '--detach')
    expect({ code, stderr }).toMatchObject({ code: 0 })
  })
  afterAll(() => cli.remove())

  test.for<Case>([
    {
      name: 'a second up of the same name',
      args: ['up', 'a.yaml'],
      says: /testnet net is already running \(process \d+, from .*a\.yaml\); `trellis down net` deletes it with its data; --name NAME starts/,
    },
    {
      name: 'a name mistyped',
      args: ['nodes', 'nett'],
      says: /there is no testnet nett on this machine \(known: net\); did you mean net\?/,
    },
    {
      name: 'a node mistyped',
      args: ['logs', 'net', 'good-9'],
      says: /net has no node good-9; did you mean good-\d\?/,
    },
    {
      name: 'a group that does not exist',
      files: {
        'c.yaml': experimentYaml(
          'net',
          '{ name: cut, duration: 2s, select: { groups: [god] }, partition: { shape: isolate } }',
        ),
      },
      args: run('c.yaml'),
      says: /c\.yaml:8:\d+: spec\.faults\[0\]\.select\.groups\[0\]: the testnet has no group `god`; did you mean `?good/,
    },
    {
      name: 'a matrix that varies a testnet that runs',
      files: { 'c.yaml': matrix('testnet.network.stack', '[casper]') },
      args: [...run('c.yaml'), '--on', 'net'],
      says: /c\.yaml:9:\d+: spec\.variations\.\S+: .*every run needs its own testnet; .*--on TESTNET\.yaml/,
    },
  ])('$name', async ({ files, args, says }) => {
    for (const [name, text] of Object.entries(files ?? {})) cli.file(name, text)
    const { code, stdout, stderr } = await callCommand(cli, ...args)
    expect(stderr).toMatch(says)
    expect({ code, stdout }).toEqual({ code: 3, stdout: '' })
    expect(readdirSync(cli.home).filter(name => !name.startsWith('.'))).toEqual(['net'])
    expect(findTestnet(cli.home, 'net')?.standing).toBe('running')
  })
})

test('nodes that cannot run: `up` shows their errors and leaves nothing', async () => {
  const cli = commandLine()
  try {
    // A twin is ready without having tried, so it does not count.
    cli.file('a.yaml', `${testnetYaml('net', { refuse: 2 })}    - { name: good, role: twin, twinOf: refuse }\n`)
    for (const flags of [[], ['--detach']]) {
      const { code, stderr } = await cli.run('up', 'a.yaml', ...flags)
      expect(stderr).toMatch(/refuse-\d cannot run: port 7 is taken; correct that and run it again/)
      expect(code).toBe(3)
      expect(readdirSync(cli.home)).toEqual([])
    }
  } finally {
    await cli.remove()
  }
})

test('data of another chain: refused with advice, and kept', async () => {
  const cli = commandLine()
  try {
    cli.file('a.yaml', good)
    cli.file('b.yaml', good.replace('count: 2', 'count: 1'))
    await cli.run('up', 'a.yaml', '--detach')
    expect((await callCommand(cli, 'down', 'net', '--keep-data')).stdout).toMatch(/net is down, its data is kept in /)
    const data = join(cli.home, 'net', 'nodes', 'good-1', 'data', 'started')
    expect(existsSync(data)).toBe(true)

    const other = await cli.run('up', 'b.yaml', '--detach')
    expect(other.stderr).toMatch(
      /net keeps the data of another chain: .*; `trellis down net` deletes it with its data; --name NAME starts/,
    )
    expect(other.code).toBe(3)
    expect(existsSync(data)).toBe(true)

    const again = await cli.run('up', 'a.yaml', '--detach')
    expect(again.stderr).toMatch(/net continues from the data in /)
    expect(again.code).toBe(0)
  } finally {
    await cli.remove()
  }
})

/** A file system of 32 KiB in a user namespace: no root needed where the system allows those. */
const tinyDisk = (command: string, folder: string): string[] => [
  '--map-root-user',
  '--mount',
  'sh',
  '-c',
  `mount -t tmpfs -o size=32k none '${folder}' && ${command}; code=$?; ls -A '${folder}'; exit $code`,
]
const canMount = spawnSync('unshare', tinyDisk('true', '/mnt')).status === 0

test.runIf(canMount)('a full disk: reported, and nothing left', async () => {
  const cli = commandLine()
  try {
    const file = cli.file('a.yaml', testnetYaml('net', { good: 20 }))
    mkdirSync(cli.home)
    const launcher = join(import.meta.dirname, '../../bin/trellis')
    const result = spawnSync('unshare', tinyDisk(`'${launcher}' up '${file}' --detach`, cli.home), {
      cwd: cli.folder,
      env: { ...process.env, TRELLIS_HOME: cli.home, NO_COLOR: '1' },
      encoding: 'utf8',
    })
    expect(result.stderr).toMatch(
      /the disk of .* is full; free some space, or put the state elsewhere with TRELLIS_HOME=DIR/,
    )
    expect({ code: result.status, stdout: result.stdout }).toEqual({ code: 3, stdout: '' })
  } finally {
    await cli.remove()
  }
})
