// Copies docs/ into the folder from which VitePress builds, with every file of the repository that the pages link to. So the
// site needs no address of the repository, and the pages need nothing that only VitePress understands.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, extname, join, relative } from 'node:path/posix'

export const siteFolder = import.meta.dirname
export const stagedPages = join(siteFolder, '.build/pages')
export const builtSite = join(siteFolder, '.build/site')
const repository = join(siteFolder, '../..')
export const docsFolder = join(repository, 'docs')

const IMAGES = ['.png', '.svg', '.jpg', '.gif']
/**
 * A file of these types becomes a page with one block of code. Other sources are served as plain text, which costs no
 * time to build.
 */
const LANGUAGES = { '.yaml': 'yaml', '.yml': 'yaml', '.mjs': 'js' }

const isFolder = path => statSync(join(repository, path)).isDirectory()
const textOf = path => readFileSync(join(repository, path), 'utf8')

/** Returns the path on the site of a path in the repository. Neither VitePress nor a server takes names that begin with a dot. */
const placeOf = path =>
  (/^docs(\/|$)/.test(path) ? path.slice('docs/'.length) : join('repository', path))
    .replace(/(^|\/)\.(?=\w)/g, '$1dot-')
    .replace(/(^|\/)README\.md$/, '$1index.md')

/** Returns the file that a path of the repository becomes, and a function that gives its content. */
function convert(path) {
  const place = placeOf(path)
  const type = extname(path)
  if (isFolder(path)) {
    if (existsSync(join(repository, path, 'README.md'))) return convert(join(path, 'README.md'))
    return { file: join(place, 'index.md'), markdown: () => listing(path), base: path }
  }
  if (type === '.md') return { file: place, markdown: () => textOf(path), base: dirname(path) }
  if (IMAGES.includes(type)) return { file: place, bytes: () => readFileSync(join(repository, path)) }
  if (type in LANGUAGES)
    return { file: `${place}.md`, markdown: () => `# ${path}\n\n~~~~${LANGUAGES[type]}\n${textOf(path)}\n~~~~\n` }
  // The byte order mark tells the browser the encoding.
  return { file: `${place}.txt`, bytes: () => `\uFEFF${textOf(path)}` }
}

/** Lists a folder. Its own folders are not linked, or the site would have to contain most of the repository. */
function listing(path) {
  const entries = readdirSync(join(repository, path), { withFileTypes: true })
    .filter(({ name }) => !name.startsWith('.') && name !== 'node_modules')
    .map(entry => (entry.isFile() ? `- [${entry.name}](${entry.name})` : `- ${entry.name}/`))
  return `# ${path}/\n\n${entries.join('\n')}\n`
}

/** Matches code, which is left alone, or else the target of a link or an image. */
const CODE_OR_TARGET = /^ *(```|~~~~)[\s\S]*?^ *\1|`[^`\n]*`|(\]\(|\s(?:src|href)=")([^\s)"#:]+)(?=[#)"])/gm

export function stagePages() {
  rmSync(stagedPages, { recursive: true, force: true })
  const staged = new Set()

  /** Stages a path and all that it links to, and returns its address on the site. */
  function stage(path) {
    const { file, markdown, base, bytes } = convert(path)
    if (!staged.has(file)) {
      staged.add(file)
      const content = bytes?.() ?? withAddresses(markdown(), base)
      const target = join(stagedPages, bytes ? 'public' : '', file)
      mkdirSync(dirname(target), { recursive: true })
      writeFileSync(target, content)
    }
    return `/${file}`
  }

  function withAddresses(text, base) {
    return text.replace(CODE_OR_TARGET, (all, _fence, before, target) => {
      if (!target || base === undefined) return all
      const path = relative(repository, join(repository, base, target)) || '.'
      if (path.startsWith('..') || !existsSync(join(repository, path))) return all
      return `${before}${stage(path)}`
    })
  }

  for (const page of readdirSync(docsFolder, { recursive: true })) if (page.endsWith('.md')) stage(join('docs', page))
}
