// Turns the command line of tools/ci/main.ts into the tests to run, and the rules for their results.
import { parseArgs } from 'node:util'
import { changedFiles, indexTests, readSources } from './affected.ts'
import { allowedSkips, type TallyRules } from './tally.ts'
import { findTestFiles, isInTier, type TestFile, type TierName, tierNames } from './test-files.ts'

export interface TestSelection extends Omit<TallyRules, 'expected'> {
  readonly name: TierName | 'changed'
  readonly files: readonly TestFile[]
  /** There is one line for each selected file that cannot run on this machine. */
  readonly leftOut: readonly string[]
  /** All steps run with this environment. */
  readonly env: NodeJS.ProcessEnv
  readonly description: string
  readonly isDryRun: boolean
}

const USAGE = `usage: npm test -- [--list]
       .ci/run [--list]
       .ci/full [--list]
       npm run test:changed -- [--since COMMIT | PATH...] [--gate] [--list]`

const titles: Readonly<Record<TierName, string>> = {
  everyday: 'the everyday tests',
  gate: 'the gate',
  full: 'the full tier',
}

/**
 * Returns what to run for these arguments.
 * @throws Error with the usage, or with git's message if it rejects `--since`
 */
export async function selectTests(args: readonly string[], env: NodeJS.ProcessEnv): Promise<TestSelection> {
  const { name, paths, since, tier, list } = parseSelection(args)
  const inTier = findTestFiles().filter(file => isInTier(file, tier))
  const describe = (files: readonly TestFile[], title: string): string =>
    [...(list ? files.map(({ path }) => path) : []), `${title}: ${files.length} test files`].join('\n')
  const shared = { name, tier, isDryRun: list }
  if (name !== 'changed') {
    const rules =
      name === 'everyday'
        ? ({ allowed: 'any', env } as const)
        : { allowed: allowedSkips, env: tierEnvironment(name, env) }
    return { ...shared, ...rules, leftOut: [], files: inTier, description: describe(inTier, titles[name]) }
  }

  const sources = await readSources()
  const changed = paths.length > 0 ? filesBelow(paths, [...sources.keys()]) : await changedFiles(since)
  // A deleted file still affects the tests that name it or its folder.
  const affected = indexTests(new Map([...changed.map(path => [path, ''] as const), ...sources]))(changed)
  const selected = inTier.filter(({ path }) => affected.has(path))
  const hasCluster = process.getuid?.() === 0 || env.KUBECONFIG !== undefined
  const impossible = hasCluster ? [] : selected.filter(({ project }) => project === 'cluster')
  return {
    ...shared,
    allowed: 'any',
    env,
    files: selected.filter(file => !impossible.includes(file)),
    leftOut: impossible.map(({ path }) => `skipped: ${path}: a cluster needs root, or KUBECONFIG`),
    description: describe(
      selected,
      `affected by ${changed.length === 1 ? changed[0] : `${changed.length} changed files`}`,
    ),
  }
}

function parseSelection(args: readonly string[]) {
  const flag = { type: 'boolean', default: false } as const
  try {
    const options = { since: { type: 'string' }, gate: flag, list: flag } as const
    const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true })
    const name = [...tierNames, 'changed' as const].find(known => known === positionals[0])
    const paths = positionals.slice(1)
    if (name === undefined) throw new Error('name the tests to run: everyday, gate, full or changed')
    if (name !== 'changed' && (paths.length > 0 || values.since !== undefined || values.gate))
      throw new Error('a tier always runs the same tests')
    if (paths.length > 0 && values.since !== undefined) throw new Error('give either paths or --since')
    const tierOfChanged = values.gate ? 'gate' : 'full'
    const tier: TierName = name === 'changed' ? tierOfChanged : name
    return { ...values, name, paths, tier }
  } catch (error) {
    throw new Error(`${(error as Error).message}\n${USAGE}`)
  }
}

function filesBelow(paths: readonly string[], files: readonly string[]): string[] {
  return paths.flatMap(path => {
    const plain = path.replace(/^\.\/|\/$/g, '')
    const found = files.filter(file => file === plain || file.startsWith(`${plain}/`))
    if (found.length === 0) throw new Error(`${path} is no file or folder of the repository; paths begin at its root`)
    return found
  })
}

/**
 * Removes the variables that would change what a tier runs, or send it to somebody's own cluster. Only the full tier draws new
 * inputs for property tests (test/property-seed.ts).
 */
function tierEnvironment(name: 'gate' | 'full', env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const kept = Object.entries(env).filter(([variable]) => !/^(TRELLIS_|KUBECONFIG$|FORCE_COLOR$)/.test(variable))
  // With CI set, Vitest refuses `.only` and does not write missing snapshots.
  return { ...Object.fromEntries(kept), CI: 'true', ...(name === 'full' && { TRELLIS_NEW_INPUTS: '1' }) }
}
