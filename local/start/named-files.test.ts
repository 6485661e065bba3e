import { mkdtempDisposableSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { parseDocuments } from '../../api/parsing/parse.ts'
import { testnetText } from '../../test/fixtures/api/testnet-cases.ts'
import { changedNamedFiles, readNamedFiles } from './named-files.ts'

const testnetOf = (args: string[], settingsFiles?: string[]) => {
  const exec = {
    command: ['node', './client.mjs', '{host}', '{port.p2p}', '{peers}'],
    status: ['cat', './status.json'],
  }
  const groups = [{ name: 'a', role: 'validator', count: 2, client: { args, settingsFiles, exec } }]
  const text = testnetText({ chain: { protocol: 'exec', promises: { blocks: 'slots', finality: 'none' } }, groups })
  return parseDocuments(text, 'net.yaml', [testnetKind])[0]!.value
}
const before = { 'spec.toml': 'reward = 1\nlog_level = "info"', 'client.mjs': '1', 'status.json': '{"height":1}' }

test.for<[string, files: object, changed: string[], testnet?: ReturnType<typeof testnetOf>]>([
  ['a rule has changed', { 'spec.toml': 'reward = 2\nlog_level = "info"' }, ['./spec.toml']],
  ['another file has other rules', { 'new.toml': 'reward = 2' }, ['./spec.toml'], testnetOf(['./new.toml'])],
  ['the log level has changed', { 'spec.toml': 'reward = 1\nlog_level = "debug"' }, []],
  ['the script and its output have changed', { 'client.mjs': '2', 'status.json': '{"height":2}' }, []],
  ['the file has moved', { 'new.toml': before['spec.toml'] }, [], testnetOf(['./new.toml'])],
  ['the file is gone', { 'spec.toml': undefined }, []],
  ['other files are named as the settings', { 'spec.toml': 'reward = 2' }, [], testnetOf(['./spec.toml'], ['a.json'])],
])('finds what differs in the files that a command names when %s', ([, files, changed, testnet]) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'named-'))
  const write = (texts: object) => {
    for (const [name, text] of Object.entries(texts))
      if (text === undefined) rmSync(join(folder.path, name))
      else writeFileSync(join(folder.path, name), text)
  }
  const file = join(folder.path, 'net.yaml')
  const first = testnetOf(['./spec.toml'])
  write(before)
  const earlier = readNamedFiles(first, file)
  write(files)
  expect(changedNamedFiles(testnet ?? first, file, earlier)).toEqual(changed)
})
