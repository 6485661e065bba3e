// What holds for all pages of the documentation. markdown-links.test.ts checks their links.
import { existsSync, globSync, readFileSync } from 'node:fs'
import { matchesGlob } from 'node:path'
import type { Command } from 'commander'
import { marked } from 'marked'
import { expect, test } from 'vitest'
import { $ } from 'zx'
import { parseResources } from '../chaos/experiment/resources.ts'
import { testnetKindIn } from '../sdk/presets.ts'
import { silentProgram } from './generate/command-page.ts'

const read = (path: string): string => readFileSync(path, 'utf8')
const pages = globSync('docs/**/*.md').filter(page => !/^docs\/adr\/\d/.test(page))

interface Block {
  readonly page: string
  readonly language: string
  readonly text: string
  /** The file that `<!-- from FILE -->` names before it. */
  readonly source: string | undefined
}

const blocks = ['README.md', ...pages].flatMap(page => {
  const found: Block[] = []
  let source: string | undefined
  marked.walkTokens(marked.lexer(read(page)), token => {
    if (token.type === 'html') source = /<!-- from (\S+) -->/.exec(token.raw)?.[1] ?? source
    if (token.type !== 'code') return
    found.push({ page, language: token.lang ?? '', text: token.text, source })
    source = undefined
  })
  return found
})

test('the navigation of the site has every page, and no other', () => {
  const entries = read('tools/site/navigation.json')
    .match(/[^"]+\.md/g)!
    .map(entry => `docs/${entry}`)
  expect(pages.filter(page => !entries.some(entry => matchesGlob(page, entry)))).toEqual([])
  expect(entries.filter(entry => !pages.some(page => matchesGlob(page, entry)))).toEqual([])
})

test('no two pages have the same title', () => {
  const byTitle = Map.groupBy(pages, page => /^# (.+)/m.exec(read(page))?.[1])
  expect([...byTitle].filter(([title, same]) => !title || same.length > 1)).toEqual([])
})

test('every page that a file of the repository names exists', async () => {
  // Recorded runs keep the messages of their time.
  const places = ['.', ':!test/fixtures', ':!docs/reference']
  const mentions = (await $`git grep -IoE ${'[A-Za-z0-9_./-]*docs/[A-Za-z0-9_./-]+[.]md'} -- ${places}`).lines()
  const ours = mentions.filter(line => /:(\.\.?\/)*docs\//.test(line))
  expect(ours.length).toBeGreaterThan(100)
  expect(ours.filter(line => !existsSync(line.replace(/^.*?:(\.\.?\/)*/, '')))).toEqual([])
})

test('a block that is marked with `<!-- from FILE -->` has only lines of that file', () => {
  const quoted = blocks.filter(({ source }) => source)
  expect(quoted.length).toBeGreaterThan(10)
  const linesOf = (text: string) => text.split('\n').map(line => line.trim())
  const strange = quoted.flatMap(({ page, text, source }) => {
    const known = new Set(['', ...linesOf(read(source!))])
    return linesOf(text).flatMap(line => (known.has(line) ? [] : `${page}: ${source} lacks: ${line}`))
  })
  expect(strange).toEqual([])
})

test('every complete Testnet and ChaosExperiment in a block is valid', () => {
  const isComplete = (text: string) =>
    [/^apiVersion: trellis/m, /^kind: (Testnet|ChaosExperiment)/m, /^metadata:/m, /^spec:/m].every(part =>
      part.test(text),
    )
  const resources = blocks
    .filter(({ language }) => language === 'yaml')
    // The relative paths in a quoted file are relative to that file.
    .flatMap(({ page, text, source }) => text.split(/^---$/m).map(text => ({ page: source ?? page, text })))
    .filter(({ text }) => isComplete(text))
  expect(resources.length).toBeGreaterThan(10)
  for (const { page, text } of resources)
    expect.soft(() => parseResources(text, page, testnetKindIn(page))).not.toThrow()
})

/** Returns the commands and options that a line of a shell gives to `trellis`, and that it does not have. */
function unknownWordsIn(line: string, program: Command): string[] {
  const plain = line.replace(/\s#.*/, '').replace(/'[^']*'/g, 'QUOTED')
  return [...plain.matchAll(/(?:^|[(|;&] ?|\b(?:npx|kubectl) |bin\/|^(?:\w+=\S+ )+)trellis ([^|;&)>]+)/g)].flatMap(
    ([, rest]) => {
      const words = rest!.trim().split(/\s+/)
      let command = program
      while (command.commands.length > 0 && words[0] && !words[0].startsWith('-')) {
        const name = words.shift()!
        const child = command.commands.find(each => [each.name(), ...each.aliases()].includes(name))
        if (!child) return [name]
        command = child
      }
      const flags = ['--help', ...command.options.flatMap(({ short, long }) => [short, long])]
      return words.filter(word => /^(--[a-z]|-[a-z]$)/i.test(word) && !flags.includes(word.split('=')[0]))
    },
  )
}

test.each([
  ['trellis chaos run a.yaml --on b.yaml -o json | jq --raw-output .result  # --not-this', []],
  ['helm install trellis charts/trellis --wait', []],
  ['trellis chaos walk a.yaml', ['walk']],
  ['eval "$(kubectl trellis env --nodes a)" && A=b true; trellis up -x', ['--nodes', '-x']],
])('finds what does not exist in %s', (line, unknown) => {
  expect(unknownWordsIn(line, silentProgram())).toEqual(unknown)
})

test('the blocks of commands use only commands and options that exist', () => {
  const program = silentProgram()
  const unknown = blocks
    .filter(({ language }) => language === 'sh')
    .flatMap(({ page, text }) =>
      text
        .replaceAll('\\\n', ' ')
        .split('\n')
        .flatMap(line => unknownWordsIn(line.trim(), program).map(word => `${page}: ${word} in ${line}`)),
    )
  expect(unknown).toEqual([])
})

test('the architecture lists every folder of the repository, and only folders that exist', async () => {
  const { text } = blocks.find(({ page, text }) => page === 'docs/architecture.md' && text.startsWith('foundation/'))!
  let parent = ''
  const listed = text.split('\n').flatMap(line => {
    const names = line.match(/[\w-]+\//g)!
    if (line.startsWith(' ')) return names.map(name => parent + name)
    parent = names[0]
    return names
  })
  expect(listed.filter(folder => !existsSync(folder))).toEqual([])
  const folders = (await $`git ls-files`.text()).match(/^\w[\w-]*\//gm)
  expect(new Set(folders).difference(new Set(listed))).toEqual(new Set())
})

test('only the tables of the benchmarks name commits', () => {
  const withCommit = /\bcommit `?(?=[a-f]*\d)[\da-f]{7,40}\b/i
  expect(
    ['README.md', ...pages].filter(page => !page.endsWith('/benchmark-results.md') && withCommit.test(read(page))),
  ).toEqual([])
})
