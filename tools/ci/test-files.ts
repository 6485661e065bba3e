// Finds the test files. The path and the tags of a file decide in which tier it runs (test/README.md), and which other
// files may run at the same time.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export const repositoryRoot = join(import.meta.dirname, '../..')

/** A file gets a tag with a line `// @module-tag NAME`, a single test with the option `{ tags: 'NAME' }`. */
export const testTags = [
  { name: 'full', description: 'Runs in the full tier only. Everything else also runs in the gate.' },
  { name: 'gate', description: 'Is a unit test that costs too much for `npm test`.' },
  {
    name: 'judging',
    description: 'Judges or measures a live network, so it does not run beside hundreds of processes.',
  },
  { name: 'alone', description: 'Judges several live networks at a time, so no other file runs beside it.' },
  { name: 'untimed', description: 'Does not depend on the speed of the machine, so it may get little CPU time.' },
  { name: 'emulated', description: 'Emulates another processor for minutes, so it gets a step of its own.' },
]

/** Each tier has all tests of the one before it. `everyday` is `npm test`. */
export const tierNames = ['everyday', 'gate', 'full'] as const
export type TierName = (typeof tierNames)[number]

/** Each tier leaves the tests with these tags to a later tier. */
export const laterTags: Readonly<Record<TierName, readonly string[]>> = {
  everyday: ['gate', 'full'],
  gate: ['full'],
  full: [],
}

/** Returns whether a test with these tags runs in the tier, provided that its file does. */
export const isTaggedFor = (tags: readonly string[], tier: TierName): boolean =>
  !tags.some(tag => laterTags[tier].includes(tag))

export const isInTier = ({ project, tags }: TestFile, tier: TierName): boolean =>
  (tier !== 'everyday' || project === 'unit' || project === 'everyday') && isTaggedFor(tags, tier)

/** The Vitest project of a file decides which other files may run at the same time (vitest.config.ts). */
export type TestProjectName =
  'unit' | 'everyday' | 'api' | 'process' | 'kernel' | 'judging' | 'alone' | 'untimed' | 'emulated' | 'cluster'

export interface TestFile {
  /** The path is relative to the root of the repository. */
  readonly path: string
  readonly project: TestProjectName
  /** These tags apply to the whole file. Single tests may have further ones. */
  readonly tags: readonly string[]
}

/** Describes a test file from its path and its text. Every path gets a project, so no file can be forgotten. */
function describeTestFile(path: string, text: string): TestFile {
  const tags = [...text.matchAll(/(?<=^\/\/ @module-tag )\S+$/gm)].map(([tag]) => tag)
  return { path, tags, project: projectOfFile(path, tags) }
}

function projectOfFile(path: string, tags: readonly string[]): TestProjectName {
  if (path.startsWith('test/cluster/cases/')) return 'cluster'
  if (path.startsWith('test/everyday/')) return 'everyday'
  if (tags.includes('emulated')) return 'emulated'
  if (path.endsWith('.api.test.ts')) return 'api'
  if (path.endsWith('.kernel.test.ts')) return 'kernel'
  const tagged = (['judging', 'alone', 'untimed'] as const).find(project => tags.includes(project))
  return tagged ?? (/^test\/(?!adversary\/)/.test(path) ? 'process' : 'unit')
}

/** Returns all test files of the repository, sorted by path. */
export function findTestFiles(): TestFile[] {
  const paths = globSync('**/*.test.{ts,tsx}', { cwd: repositoryRoot, exclude: ['**/node_modules', 'dist', 'release'] })
  return paths.sort().map(path => describeTestFile(path, readFileSync(join(repositoryRoot, path), 'utf8')))
}
