// The commands of README.md, CONTRIBUTING.md and the guides. tools/pages.test.ts checks what all pages have in common.

import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { parseResources } from '../chaos/experiment/resources.ts'
import { findExample } from './guide-examples.ts'
import { commandsOf, readme, readmeCommands, repository } from './readme-commands.ts'

const read = (path: string): string => readFileSync(join(repository, path), 'utf8')

test('every `npm run` of CONTRIBUTING.md is a script', () => {
  const names = commandsOf(read('CONTRIBUTING.md'), /^npm run /).map(({ command }) => command.split(' ')[2])
  expect(names).toContain('build')
  expect(Object.keys(JSON.parse(read('package.json')).scripts)).toEqual(expect.arrayContaining(names))
})

describe('the first example of a guide', () => {
  const guides = globSync('docs/guides/**/*.md', { cwd: repository }).filter(page => findExample(read(page)))
  const calls = globSync('test/**/*.ts', { cwd: repository }).flatMap(file => [
    ...read(file).matchAll(/\bexampleOf\('(.+?)'\)/g),
  ])

  test('is its first block that is not output', () => {
    const page = '```text\nPassed\n```\n\n<!-- from a.yaml -->\n```yaml\na: 1\n```\n\n```sh\nls\n```\n'
    expect(findExample(page)).toEqual({ text: 'a: 1', source: 'a.yaml' })
  })

  test('is run by a test, which takes it from the page with `exampleOf`', () => {
    expect(guides.length).toBeGreaterThan(40)
    expect(guides.filter(page => !calls.some(([, named]) => named === page))).toEqual([])
  })
})

describe('README.md', () => {
  const commands = readmeCommands.map(({ command }) => command)

  test('the commands are found', () => {
    for (const command of ['npm run install-cli', 'npm run demo', 'npm test']) expect(commands).toContain(command)
  })

  test('its first screen has a picture, the two commands, and a client in ten lines', () => {
    const screen = readme.split('\n').slice(0, 45).join('\n')
    expect(screen).toMatch(/!\[.*npm run demo.*npm test/s)
    expect(screen).toMatch(/```yaml\n([^`\n]+\n){10}```/)
  })

  test('a mark says which block of commands needs a cluster', () => {
    const text =
      '    npm test\n<!-- runs: cluster -->\n\n    helm install a b   # c\n\n    kubectl get tn\n\ntext\n\n    bin/trellis x\n'
    expect(commandsOf(text).map(({ tier, command }) => `${tier}: ${command}`)).toEqual([
      'machine: npm test',
      'cluster: helm install a b',
      'cluster: kubectl get tn',
      'machine: bin/trellis x',
    ])
    expect(() => commandsOf('<!-- runs: moon -->\n')).toThrow('there is `cluster`')
    expect(() => commandsOf('<!-- runs: cluster -->\ntext\n')).toThrow('stands before text')
  })

  test('what needs a cluster is marked', () => {
    for (const { tier, command } of readmeCommands)
      expect(tier, command).toBe(
        /^(helm|kubectl|bin\/trellis install)\b|--context/.test(command) ? 'cluster' : 'machine',
      )
    expect(readmeCommands.filter(({ tier }) => tier === 'cluster').length).toBeGreaterThan(4)
  })

  test('every npm command is a script', () => {
    const { scripts } = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8')) as { scripts: object }
    for (const command of commands.filter(one => one.startsWith('npm '))) {
      const name = command.replace(/^npm (run )?/, '').split(' ')[0]!
      expect(Object.keys(scripts), command).toContain(name)
    }
  })

  test('its files are valid', () => {
    const files = [...readme.matchAll(/```yaml\n([^`]*)```/g)].map(([, text]) => text!)
    const kinds = files.flatMap((text, index) => parseResources(text, `block ${index + 1}`).map(({ kind }) => kind))
    expect(kinds).toEqual(['Testnet', 'ChaosExperiment'])
  })
})
