// Finds the tests that a change can affect. A file depends on the modules that it imports, on the files and folders
// whose paths appear in its strings, and on the sources of the programs in dist/ that it names. When in doubt, the test
// is selected.

import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { $ } from 'zx'
import { required } from '../../foundation/required.ts'
import { bundleSources } from '../bundles.ts'
import { repositoryRoot } from './test-files.ts'

/** Maps the path of every file of the repository to its text. The text is empty if the file is not code. */
export type SourceTexts = ReadonlyMap<string, string>

const isCode = (path: string): boolean => /\.(tsx?|mjs)$|^bin\//.test(path)
const isTest = (path: string): boolean => /\.test\.tsx?$/.test(path)
const isTestCode = (path: string): boolean => isTest(path) || path.startsWith('test/')
const withoutComments = (code: string): string => code.replace(/^[ \t]*(\/\/|\/?\*).*$/gm, '')

/** A change to a file that matches this pattern affects every test. */
const affectsAll =
  /^(package(-lock)?\.json|tsconfig\.json|vitest\.config\.ts|tools\/setup\.mjs|tools\/ci\/(common-options|measure\.setup|cpu-meter|repeats)\.ts|test\/(property-seed|in-order|install-programs)\.ts)$/
/** Returns whether a test lists the files of the repository or walks its folders, and so depends on all of them. */
const readsAllSources = (code: string): boolean =>
  /git ls-files|readSources\(/.test(code) ||
  (/dirname, '[./]+'\)/.test(code) && /(readdirSync|\bcp)\(.*recursive: true/.test(code))

const buildTools = ['tools/build.mjs', 'tools/build-stamp.ts', 'tools/bundles.ts', 'tools/stubs.ts']

/** Each entry names a file that prepares the matching tests, although they do not import it. */
const setups: readonly (readonly [tests: RegExp, setup: string])[] = [
  [/^test\/cluster\/cases\//, 'test/cluster/main.ts'],
  [/\.api\.test\.ts$/, 'test/cluster/api-tier.setup.ts'],
  [/\.kernel\.test\.ts$/, 'test/agent/tools.setup.ts'],
]

/**
 * The command loads or starts these parts only on request. A test depends on such a part through the command only if
 * the test, or a module of test/ that it uses, contains words that make the request. Without this table, every test of
 * the command would depend on the whole repository.
 */
const onRequest: readonly (readonly [part: RegExp, words: RegExp])[] = [
  [/^(web\/|cli\/open\/|node\/browsers\/dial)/, /(\[|run\()'open'|--open|servePage/],
  [/^(tui\/|sdk\/watch\/)/, /(\[|run\()'open'|--open|servePage|['` ]watch['`; ]/],
  [/^sim\//, /--simulated|Simulator/],
  [
    /^clients\/(sidecar|observer|generic|bitcoin|cometbft|cosmos|ethereum)\//,
    /\b(protocol|execution): [a-z$'"]|chainFieldOf|exampled|examples\/clients|'clients\//,
  ],
  [/^(operator\/|sdk\/(cluster|install)\/|(cli|sdk)\/.*cluster\.ts|charts\/)/, /kube|--context|'(un)?install'/i],
]

interface Dependency {
  readonly path: string
  /** This is true for a static import, which is always loaded, and false for a path that merely appears in a string. */
  readonly isCertain: boolean
}

/** Returns a function that gives the paths of the test files which depend on one of the changed files. */
export function indexTests(sources: SourceTexts): (changed: readonly string[]) => Set<string> {
  const below = indexByFolder([...sources.keys()])
  const graph = new Map([...sources].map(([path, text]) => [path, findDependencies(path, text, below)]))
  const filesOf = (test: string): { has(path: string): boolean } => {
    if (readsAllSources(required(sources.get(test), 'the text of', test))) return sources
    const testCode = reach(graph, [test], (_, to) => isTestCode(to.path))
    const words = [...testCode].map(path => withoutComments(sources.get(path) ?? '')).join('\n')
    const unrequested = onRequest.filter(([, request]) => !request.test(words)).map(([part]) => part)
    const roots = [test, ...setups.filter(([paths]) => paths.test(test)).map(([, setup]) => setup)]
    const entersUnrequestedPart = (from: string, to: Dependency): boolean =>
      unrequested.some(part => part.test(to.path) && !part.test(from))
    return reach(graph, roots, (from, to) => to.isCertain || testCode.has(from) || !entersUnrequestedPart(from, to))
  }
  const tests = [...sources.keys()].filter(isTest).map(test => ({ test, files: filesOf(test) }))
  return changed => {
    const affected = tests.filter(({ files }) => changed.some(path => affectsAll.test(path) || files.has(path)))
    return new Set(affected.map(({ test }) => test))
  }
}

/** Returns the roots and all files that can be reached from them over the dependencies that `follows` accepts. */
function reach(
  graph: ReadonlyMap<string, readonly Dependency[]>,
  roots: readonly string[],
  follows: (from: string, to: Dependency) => boolean,
): Set<string> {
  const reached = new Set(roots)
  for (const from of reached)
    for (const to of graph.get(from) ?? []) if (!reached.has(to.path) && follows(from, to)) reached.add(to.path)
  return reached
}

/** Maps each folder to the files below it, and each file to itself. */
function indexByFolder(files: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const below = new Map<string, string[]>()
  for (const file of files)
    for (let path = file; path !== '.'; path = dirname(path)) below.getOrInsert(path, []).push(file)
  return below
}

function findDependencies(file: string, text: string, below: ReadonlyMap<string, readonly string[]>): Dependency[] {
  const at = (path: string): readonly string[] => below.get(path.replace(/\/$/, '')) ?? []
  // The launcher is a shell script, whose paths are not in quotes.
  if (file.startsWith('bin/')) return [{ path: bundleSources.trellis[0], isCertain: true }]
  // The build tools name all programs, but run none of them.
  if (buildTools.includes(file)) return []
  const code = withoutComments(text)
    .replace(/^(im|ex)port type [^']*?from '.*$/gm, '')
    // A fault names the example for its page, which only the generator opens.
    .replace(/^ *example: \{ file: .*$/gm, '')
  const strings = code.matchAll(/(from |import |=== )?['"`]([\w./-]+)(?=['"`]|\$\{)/g)
  return [...strings].flatMap(([, keyword, captured]): Dependency[] => {
    const name = required(captured, 'the text of a string')
    // In the product, `test` and `tools` are ordinary words and not folders, such as the name of a keyring or of a
    // volume.
    if ((name === 'test' && !isTestCode(file)) || (name === 'tools' && !/^(test|tools)\//.test(file))) return []
    // After `from` or `import`, only a relative path is a file of ours. A string after `===` is compared, not opened.
    if (keyword) return name.startsWith('.') ? [{ path: join(dirname(file), name), isCertain: true }] : []
    const places = /\w/.test(name) ? [join(dirname(file), name), name.replace(/^(\.?\.?\/)+/, '')] : []
    // The name of a folder counts only for its data files and not for its code, because `'node'` or `'chaos'` is
    // usually just a word.
    const named = places.flatMap(place =>
      at(place).filter(path => path === place || !(/\.tsx?$/.test(path) || path.endsWith('README.md'))),
    )
    const built = places.flatMap(sourcesOfBundles).flatMap(at)
    return [...named, ...built.filter(path => !isTest(path))].map(path => ({ path, isCertain: false }))
  })
}

/**
 * If `path` is the bundle or the entry point of a program, returns its sources. For `dist`, returns those of all
 * programs.
 */
function sourcesOfBundles(path: string): string[] {
  const named = path.replace(/^(?:dist\/)?([\w-]+)\.(js|css)$/, 'bundle $1')
  const sources = Object.entries(bundleSources).flatMap(([name, paths]) =>
    ['dist', 'dist/', `bundle ${name}`, paths[0]].includes(named) ? paths : [],
  )
  return sources.length > 0 ? [...sources, ...buildTools] : []
}

const git = async (...args: string[]): Promise<string[]> => {
  const { exitCode, stdout, stderr } = await $({ cwd: repositoryRoot, quiet: true, nothrow: true })`git ${args}`
  if (exitCode !== 0) throw new Error(`git ${args.join(' ')}: ${stderr.trim()}`)
  return stdout.split(/[\0\n]/).filter(line => line !== '')
}
const untracked = ['--others', '--exclude-standard', '-z']

/** Reads the files of the work tree, including those that are not committed yet. */
export async function readSources(): Promise<SourceTexts> {
  const paths = (await git('ls-files', '--cached', ...untracked)).filter(path => existsSync(join(repositoryRoot, path)))
  return new Map(paths.map(path => [path, isCode(path) ? readFileSync(join(repositoryRoot, path), 'utf8') : '']))
}

/**
 * Returns the files of the work tree that differ from its merge base with `since`. The default for `since` is
 * origin/main, or the last commit if there is no such branch.
 * @throws Error if git does not know the commit
 */
export async function changedFiles(since?: string): Promise<string[]> {
  const [remote] = await git('for-each-ref', '--format=%(refname)', 'refs/remotes/origin/main')
  const differing = await git(
    'diff',
    '--name-only',
    '--no-renames',
    '-z',
    '--merge-base',
    since ?? remote ?? 'HEAD',
    '--',
  )
  return [...differing, ...(await git('ls-files', ...untracked))]
}
