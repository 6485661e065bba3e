// The configuration of VitePress for the documentation site. The sidebar comes from navigation.json and the titles of
// the pages.
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path/posix'
import { slug } from 'github-slugger'
import { builtSite, docsFolder, siteFolder, stagedPages } from '../stage.mjs'
import { search } from './search.mjs'

const ICON =
  "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 24 24' fill='none' stroke='%231a86c4' stroke-width='2.2' stroke-linecap='round'%3E%3Cpath d='M3 9 9 3M3 21 21 3M15 21l6-6M15 3l6 6M3 3l18 18M3 15l6 6'/%3E%3C/svg%3E"

/** Returns the pages that an entry of navigation.json names. */
const pagesOf = entry =>
  entry.endsWith('/*.md')
    ? readdirSync(join(docsFolder, dirname(entry)))
        .filter(name => name !== 'README.md')
        .map(name => join(dirname(entry), name))
    : [entry]

function linkTo(page) {
  const title = /^# (.+)/m.exec(readFileSync(join(docsFolder, page), 'utf8'))[1]
  // The page of a fault is listed under the name of the fault, with which its title begins.
  const text = /^`(\w+)`:/.exec(title)?.[1] ?? title.replaceAll('`', '')
  return { text: page === 'README.md' ? 'Overview' : text, link: `/${page.replace(/(README)?\.md$/, '')}` }
}

const itemsOf = entries =>
  entries.flatMap(entry =>
    typeof entry === 'string'
      ? pagesOf(entry).map(linkTo)
      : { text: entry.text, collapsed: true, items: itemsOf(entry.items) },
  )

const parts = JSON.parse(readFileSync(join(siteFolder, 'navigation.json'), 'utf8'))
const sidebar = parts.map(({ text, items }) => ({ text, items: itemsOf(items) }))
const linksIn = ({ link, items }) => (link ? [link] : items.flatMap(linksIn))

export default {
  title: 'Trellis',
  description: 'Blockchain testnets from one file, broken on purpose, with a verdict',
  srcDir: stagedPages,
  outDir: builtSite,
  cacheDir: join(siteFolder, '.build/cache'),
  head: [['link', { rel: 'icon', href: ICON }]],
  // The tests check for dead links. One such link should not keep a reader from building the site.
  ignoreDeadLinks: true,
  metaChunk: true,
  markdown: {
    // The anchors are those of GitHub, so that a link works in both places.
    anchor: { slugify: slug },
    // Braces are placeholders of Trellis, and mean nothing to Markdown or Vue.
    attrs: { disable: true },
    config: md => {
      // Vue would take a placeholder such as <name> for an element without an end.
      md.renderer.rules.html_inline = (tokens, at) => {
        const { content } = tokens[at]
        return /^<(!--|\/?(a|br|img|kbd|sub|sup|summary)\b)/.test(content) ? content : md.utils.escapeHtml(content)
      }
      const render = md.renderer.render.bind(md.renderer)
      md.renderer.render = (...args) => render(...args).replaceAll('{{', '&#123;&#123;')
    },
  },
  vite: { build: { chunkSizeWarningLimit: 2_000, reportCompressedSize: false } },
  themeConfig: {
    logo: ICON,
    nav: sidebar.map(part => ({
      text: part.text,
      link: linksIn(part).find(link => link !== '/'),
      activeMatch: `^(${linksIn(part).join('|')})(\\.html)?$`,
    })),
    sidebar,
    outline: [2, 3],
    search,
  },
}
