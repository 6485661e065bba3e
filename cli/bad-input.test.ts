// Every bad input: one clear message with its place and the fix, exit code 3, nothing on stdout, nothing left behind.
// test/local/bad-input.test.ts has the cases that need a testnet.
import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { callCommand } from '../test/local/call-command.ts'
import { experimentYaml, testnetYaml } from '../test/local/command-line.ts'
import { temporaryRoot } from '../test/local/testnet-folder.ts'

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

const cases: Case[] = [
  { name: 'unknown command', args: ['plann', 'x'], says: /unknown command 'plann'\s+\(Did you mean plan\?\)/ },
  {
    name: 'unknown flag',
    args: ['up', 'x.yaml', '--detatch'],
    says: /unknown option '--detatch'\s+\(Did you mean --detach\?\)/,
  },
  { name: 'missing argument', args: ['up'], says: /missing required argument 'file'/ },
  { name: 'unknown format', args: ['status', '-o', 'jsn'], says: /Did you mean json\?/ },
  { name: 'unknown name of a format', args: ['nodes', '-o', 'nam'], says: /Did you mean name\?/ },
  { name: 'unknown shell', args: ['completion', 'csh'], says: /Allowed choices are bash, zsh, fish/ },
  { name: 'nothing to pack', args: ['dump'], says: /no testnet runs on this machine; start one/ },
  { name: 'file that is not there', args: ['up', 'nope.yaml'], says: /nope\.yaml does not exist; check the path/ },
  {
    name: 'a report in a folder that does not exist',
    args: ['plan', `${import.meta.dirname}/../examples/partition-halves.yaml`, '--junit', 'no/such.xml'],
    says: /no\/such\.xml cannot be written/,
  },
  { name: 'a folder', args: ['plan', '.'], says: /\. is a folder; name a YAML file in it/ },
  {
    name: 'a value of a matrix, before any testnet is started',
    files: { 'a.yaml': good, 'c.yaml': matrix('faults.cut.select.count', '[2, 1]') },
    args: ['chaos', 'run', 'c.yaml', '--on', 'a.yaml'],
    says: /c\.yaml:8:\d+: spec\.faults\[0\]\.select: 1 node is too few .* \(with faults\.cut\.select\.count 1\); select more/,
  },
  {
    name: 'a value of a matrix for the testnet',
    files: { 'a.yaml': good, 'c.yaml': matrix('testnet.groups.good.count', '[2, 0]') },
    args: ['chaos', 'run', 'c.yaml', '--on', 'a.yaml'],
    says: /c\.yaml:9:\d+: spec\.variations\.\S+\[1\]: testnet\.groups\.good\.count: 0 is below the minimum, 1/,
  },
  {
    name: 'a file of a testnet that is not there',
    files: { 'c.yaml': halves },
    args: ['chaos', 'run', 'c.yaml', '--on', 'nope.yaml'],
    says: /nope\.yaml does not exist/,
  },
  {
    name: 'unknown testnet',
    args: ['down', 'nett'],
    says: /there is no testnet nett .*; start one with `trellis up FILE`/,
  },
  { name: 'no testnet at all', args: ['nodes'], says: /no testnet runs on this machine; start one/ },
  {
    name: 'bad --name',
    files: { 'a.yaml': good },
    args: ['up', 'a.yaml', '--name', 'A b'],
    says: /--name "A b" is not a valid testnet name; use at most/,
  },
  {
    name: 'bad --timeout',
    files: { 'a.yaml': good },
    args: ['up', 'a.yaml', '--timeout', '-1'],
    says: /Expected seconds from 1 to 3600/,
  },
  {
    name: 'empty file',
    files: { 'a.yaml': '' },
    args: ['up', 'a.yaml'],
    says: /a\.yaml: is empty; describe one of Testnet/,
  },
  {
    name: 'not UTF-8',
    files: { 'a.yaml': Uint8Array.of(0x6b, 0xff, 0xfe) },
    args: ['up', 'a.yaml'],
    says: /a\.yaml is not UTF-8 text; save it as UTF-8/,
  },
  { name: 'no kubeconfig', args: ['status', '--kubeconfig', 'nope'], says: /nope does not exist; check the path/ },
  {
    name: 'all namespaces of no cluster',
    args: ['status', '-A'],
    says: /--all-namespaces works only in a cluster; add --context/,
  },
  { name: 'lines as a namespace', args: ['logs', 'net', '-n', '50'], says: /-n 50 is a namespace, .* --tail 50/ },
  { name: 'run that is not there', args: ['chaos', 'judge', 'nope.json'], says: /nope\.json does not exist; \S/ },
  { name: 'run with an endless name', args: ['chaos', 'judge', 'a'.repeat(300)], says: /cannot be read: .*; \S/ },
  {
    name: 'YAML syntax',
    files: { 'a.yaml': 'kind: [Testnet\n' },
    args: ['up', 'a.yaml'],
    says: /a\.yaml:\d+:\d+: is not valid YAML: .*; \S/,
  },
  {
    name: 'wrong type',
    files: { 'a.yaml': good.replace('count: 2', 'count: two') },
    args: ['up', 'a.yaml'],
    says: /a\.yaml:9:\d+: spec\.groups\[0\]\.count: .*number.*; \S/,
  },
  {
    name: 'unknown field',
    files: { 'a.yaml': good.replace('count: 2', 'cuont: 2') },
    args: ['up', 'a.yaml'],
    says: /a\.yaml:9:\d+: spec\.groups\[0\]\.cuont: .*; did you mean `?count/,
  },
  {
    name: 'no miners',
    files: { 'a.yaml': good.replace('count: 2', 'count: 0') },
    args: ['up', 'a.yaml'],
    says: /a\.yaml:9:\d+: spec\.groups\[0\]\.count: .*1.*; \S/,
  },
  {
    name: 'a paused testnet',
    files: { 'a.yaml': `${good}  suspend: true\n` },
    args: ['up', 'a.yaml'],
    says: /a\.yaml says `suspend: true`: no node of net would run; .*`trellis down net --keep-data`/,
  },
  {
    name: 'an experiment for up',
    files: { 'c.yaml': halves },
    args: ['up', 'c.yaml'],
    says: /c\.yaml contains no Testnet, only ChaosExperiment; .*`trellis chaos run`/,
  },
  {
    name: 'a testnet for chaos run',
    files: { 'a.yaml': good },
    args: run('a.yaml'),
    says: /a\.yaml contains no ChaosExperiment, only Testnet; .*`trellis up`/,
  },
  {
    name: 'two testnets with one name',
    files: { 'a.yaml': `${good}---\n${good}` },
    args: ['up', 'a.yaml'],
    says: /a\.yaml:14:\d+: metadata\.name: is the name of another Testnet in this file/,
  },
  {
    name: 'fault longer than the run',
    files: { 'c.yaml': halves.replace('  faults:', '  duration: 1s\n  faults:') },
    args: run('c.yaml'),
    says: /c\.yaml:9:\d+: spec\.faults\[0\]\.duration: the fault ends 2s after the start, but the run allows 1s; \S/,
  },
  {
    name: 'overlapping partition',
    files: {
      'c.yaml': experimentYaml(
        'net',
        '{ name: cut, duration: 2s, partition: { shape: groups, groups: [[a], [a, b]] } }',
      ),
    },
    args: run('c.yaml'),
    says: /c\.yaml:8:\d+: spec\.faults\[0\]\.partition\.groups\[1\]\[0\]: group `a` is already on side 1; \S/,
  },
  {
    name: 'kernel faults',
    files: { 'a.yaml': good, 'c.yaml': `${halves}  injector: kernel\n` },
    args: [...run('c.yaml'), '--on', 'a.yaml'],
    says: /c\.yaml:9:\d+: spec\.injector: .*; write `auto`/,
  },
  {
    name: 'experiment without its testnet',
    files: { 'c.yaml': halves },
    args: run('c.yaml'),
    says: /there is no testnet net on this machine.*; start one with/,
  },
  {
    name: 'run of a newer release',
    files: { 'r.json': '{"version":99,"writtenBy":{"release":"9.0.0"}}' },
    args: ['chaos', 'judge', 'r.json'],
    says: /r\.json was written by a newer Trellis \(release 9\.0\.0\).*; upgrade Trellis/s,
  },
  {
    name: 'run that is not one',
    files: { 'r.json': '{}' },
    args: ['chaos', 'judge', 'r.json'],
    says: /r\.json: .*experiment/,
  },
  ...(
    [
      ['a node that does not exist', 'duration: 1s, select: { names: [good-9] }, kill: {}', /good-9/],
      [
        'a selection of no node',
        'duration: 1s, select: { groups: [good], roles: [full] }, kill: {}',
        /no node matches/,
      ],
      ['turns that take too long', 'duration: 23h, kill: { stagger: 59m }', /the run allows 24h/],
      ['a clock without an offset', 'duration: 1s, clock: {}', /does not say how far the clock is off/],
    ] as const
  ).map(([name, fault, says]) => ({
    name,
    files: {
      'a.yaml': `${testnetYaml('net', { good: 4 })}    - { name: full, role: full }\n`,
      'c.yaml': experimentYaml('net', `{ name: a, ${fault} }`),
    },
    args: [...run('c.yaml'), '--on', 'a.yaml'],
    says,
  })),
  {
    name: 'a folder with several experiments that are refused',
    files: {
      'a.yaml': good,
      'b.yaml': experimentYaml('net', '{ name: a, duration: 2s, corruption: { percent: 1% } }'),
      'c.yaml': experimentYaml('net', '{ name: a, duration: 2s, pause: {}, select: { groups: [god] } }'),
      'd.yaml': halves,
      'e.yaml': `${halves}  abort: true\n`,
    },
    args: [...run('.'), '--on', 'a.yaml'],
    says: /b\.yaml.*corruption.*c\.yaml.*god.*abort: true/s,
  },
  {
    name: 'a folder with several files that are invalid',
    files: { 'a.yaml': good, 'b.yaml': `${halves}  sead: a\n`, 'c.yaml': `${halves}  heel: {}\n` },
    args: [...run('.'), '--on', 'a.yaml'],
    says: /b\.yaml.*sead.*c\.yaml.*heel/s,
  },
  {
    name: 'an experiment that is aborted already',
    files: { 'a.yaml': good, 'c.yaml': `${halves}  abort: true\n` },
    args: [...run('c.yaml'), '--on', 'a.yaml'],
    says: /which ends it before it begins/,
  },
]

test.for(cases)('$name', async ({ files, args, says }) => {
  const { root, remove } = temporaryRoot()
  onTestFinished(remove)
  const home = join(root, 'state')
  for (const [name, text] of Object.entries(files ?? {})) writeFileSync(join(root, name), text)
  const { code, stdout, stderr } = await callCommand({ folder: root, home }, ...args)
  expect(stderr).toMatch(says)
  expect({ code, stdout }).toEqual({ code: 3, stdout: '' })
  expect(stderr).not.toMatch(/\n\s+at /)
  expect(existsSync(home) ? readdirSync(home) : []).toEqual([])
})
