// Finds dead relative links in Markdown files, and removes the links whose target a release leaves out.

import { existsSync, globSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import GithubSlugger from 'github-slugger'
import { marked, type Token } from 'marked'
import { required } from '../../foundation/required.ts'

interface MarkdownPage {
  /** These are the targets of the page's relative links and images, as they are written. */
  readonly links: readonly string[]
  readonly anchors: ReadonlySet<string>
}

function plainText(token: Token): string {
  if ('tokens' in token && token.tokens) return token.tokens.map(plainText).join('')
  return 'text' in token ? token.text : ''
}

function readPage(file: string): MarkdownPage {
  const targets: string[] = []
  const anchors = new Set<string>()
  const slugger = new GithubSlugger()
  marked.walkTokens(marked.lexer(readFileSync(file, 'utf8')), token => {
    if (token.type === 'link' || token.type === 'image') targets.push(token.href)
    if (token.type === 'heading') anchors.add(slugger.slug(plainText(token)))
    if (token.type !== 'html') return
    for (const [, target] of token.raw.matchAll(/\s(?:href|src)="([^"]*)"/g))
      targets.push(required(target, 'the target of a link'))
    for (const [, id] of token.raw.matchAll(/\s(?:id|name)="([^"]*)"/g))
      anchors.add(required(id, 'the name of an anchor'))
  })
  return { links: targets.filter(target => !/^([a-z][a-z\d+.-]*:|\/\/)/i.test(target)), anchors }
}

/** Resolves a link of `page` to a path from the root, and an anchor. */
function resolveLink(page: string, link: string): { path: string; anchor: string | undefined } {
  const [file, anchor] = link.split('#').map(decodeURIComponent)
  return { path: file ? join(dirname(page), file) : page, anchor }
}

const existsBelow = (root: string, path: string): boolean => !/^\.\.(\/|$)/.test(path) && existsSync(join(root, path))
const findPages = (root: string): string[] => globSync('**/*.md', { cwd: root }).sort()

/** Returns `PAGE: LINK` for each relative link whose file or heading does not exist below `root`. */
export function findDeadLinks(root: string, pages: readonly string[] = findPages(root)): string[] {
  const read = new Map<string, MarkdownPage>()
  const pageAt = (path: string) => read.getOrInsertComputed(path, () => readPage(join(root, path)))
  const isAlive = (page: string, link: string): boolean => {
    const { path, anchor } = resolveLink(page, link)
    if (!existsBelow(root, path)) return false
    if (!anchor) return true
    const shown = statSync(join(root, path)).isDirectory() ? join(path, 'README.md') : path
    // An anchor in another kind of file is a line number.
    return !shown.endsWith('.md') || (existsBelow(root, shown) && pageAt(shown).anchors.has(anchor))
  }
  return pages.flatMap(page => pageAt(page).links.flatMap(link => (isAlive(page, link) ? [] : [`${page}: ${link}`])))
}

/**
 * Rewrites the pages of `copy`, a folder with some files of `source` at the same paths. A link to a file that only `source` has
 * becomes text that names the file.
 */
export function unlinkOmittedFiles(copy: string, source: string): void {
  for (const page of findPages(copy)) {
    const file = join(copy, page)
    const { links } = readPage(file)
    const text = readFileSync(file, 'utf8').replace(/(?<!!)\[([^[\]]*)\]\(([^\s)]+)\)/g, (all, label: string, link) => {
      if (!links.includes(link)) return all
      const { path } = resolveLink(page, link)
      if (existsBelow(copy, path) || !existsBelow(source, path)) return all
      const place = `\`${path}\` in the Trellis repository`
      const namesFile = [path, basename(path)].some(name => join(name, '.') === join(label.replaceAll('`', ''), '.'))
      return namesFile ? place : `${label} (${place})`
    })
    writeFileSync(file, text)
  }
}
