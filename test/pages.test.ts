// Checks that what the pages for newcomers refer to exists.
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { commandsOf, repository } from './readme-commands.ts'

const read = (path: string): string => readFileSync(join(repository, path), 'utf8')

test.each([
  'CONTRIBUTING.md',
  'SECURITY.md',
  'docs/tutorial.md',
  'docs/applications.md',
  'docs/ci.md',
  'docs/glossary.md',
  'docs/comparison.md',
])('every link of %s leads to a file', page => {
  const links = [...read(page).matchAll(/\]\((?!https?:)([^)#]+)/g)].map(([, link]) => link!)
  expect(links).not.toEqual([])
  expect(links.filter(link => !existsSync(join(repository, dirname(page), link)))).toEqual([])
})

test('every `npm run` of CONTRIBUTING.md is a script', () => {
  const names = commandsOf(read('CONTRIBUTING.md'), /^npm run /).map(({ command }) => command.split(' ')[2])
  expect(names).toContain('build')
  expect(Object.keys(JSON.parse(read('package.json')).scripts)).toEqual(expect.arrayContaining(names))
})
