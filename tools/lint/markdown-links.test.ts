import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { $ } from 'zx'
import { findDeadLinks, unlinkOmittedFiles } from './markdown-links.ts'

function makeFolder(files: Record<string, string>): string {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-links-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
  return folder
}

test('every relative link in the Markdown files of the repository resolves', async () => {
  const pages = (await $`git ls-files -- ${'*.md'}`).lines().filter(existsSync)
  expect(pages).toContain('README.md')
  expect(findDeadLinks('.', pages)).toEqual([])
})

test.each([
  ['[a](guide/b.md) [a](guide/) [a](guide/b.md#the-up-command) [a](guide/b.md#limits-1) [a](#top)', []],
  ['[a](https://example.org/c.md) `[a](c.md)`\n\n    [a](c.md)', []],
  ['[a](c.md) ![a](c.png) <img src="d.png">', ['c.md', 'c.png', 'd.png']],
  ['[a](guide/b.md#comment) [a](#bottom) [a](guide/#top)', ['guide/b.md#comment', '#bottom', 'guide/#top']],
  ['| a |\n|---|\n| [a](c.md) |\n\n- [a][b]\n\n[b]: d.md', ['c.md', 'd.md']],
  ['[outside](..)', ['..']],
])('finds the dead links in %j', (text, dead) => {
  const folder = makeFolder({
    'a.md': `# Top\n\n${text}\n`,
    'guide/b.md': '# The `up` command\n## Limits\n## Limits\n```sh\n# comment\n```\n',
  })
  expect(findDeadLinks(folder)).toEqual(dead.map(link => `a.md: ${link}`))
})

test.each([
  ['[the\ncodec](../src/codec.ts)', 'the\ncodec (`src/codec.ts` in the Trellis repository)'],
  ['[`codec.ts`](../src/codec.ts#L3)', '`src/codec.ts` in the Trellis repository'],
  ['[src/](../src/)', '`src/` in the Trellis repository'],
  ['[shipped](b.md#top) [a typo](c.md) `[code](../src/codec.ts)`', undefined],
])('rewrites %j for a copy without the sources', (text, rewritten) => {
  const source = makeFolder({ 'guide/a.md': text, 'guide/b.md': '# Top', 'src/codec.ts': '' })
  const copy = makeFolder({})
  cpSync(join(source, 'guide'), join(copy, 'guide'), { recursive: true })
  unlinkOmittedFiles(copy, source)
  expect(readFileSync(join(copy, 'guide/a.md'), 'utf8')).toBe(rewritten ?? text)
})
