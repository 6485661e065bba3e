// Times the two commands of the README in a fresh clone with empty caches, at HEAD and at an older commit. Uncommitted
// changes do not count. `--only` selects among the parts `demo` and `test`.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import { $ } from 'zx'
import { packageFolder } from '../../foundation/package-folder.ts'
import { type Bench, inParts, type Row } from './row.ts'

/** The last build before the terminal dashboard and the report were made of components. */
const OLDER_COMMIT = 'c404069c'

interface FirstRun {
  readonly seconds: number
  readonly exitCode: number
  readonly downloadedMiB: number
  /** What it printed. */
  readonly lines: readonly string[]
}

async function runInClone(commit: string, script: string): Promise<FirstRun> {
  const root = await mkdtemp(join(tmpdir(), 'trellis-first-'))
  const cwd = join(root, 'clone')
  const npmCache = join(root, 'npm')
  try {
    await $({ quiet: true })`git clone --no-checkout ${packageFolder()} ${cwd} && git -C ${cwd} checkout ${commit}`
    const env = {
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(TRELLIS_|NODE_COMPILE)/.test(name))),
      // A newcomer has only the Node of the machine.
      PATH: process.env
        .PATH!.split(delimiter)
        .filter(folder => !folder.includes('node_modules'))
        .join(delimiter),
      npm_config_cache: npmCache,
      XDG_CACHE_HOME: join(root, 'cache'),
      XDG_STATE_HOME: join(root, 'state'),
    }
    const began = performance.now()
    const lines: string[] = []
    const child = spawn('sh', ['-c', `npm run ${script} 2>&1`], { cwd, env, stdio: ['ignore', 'pipe', 'inherit'] })
    createInterface(child.stdout).on('line', text => lines.push(text))
    const [exitCode] = await once(child, 'close')
    const seconds = (performance.now() - began) / 1_000
    return { seconds, exitCode, lines, downloadedMiB: Number.parseInt((await $`du -sm ${npmCache}`).stdout, 10) }
  } finally {
    await rm(root, { recursive: true, force: true })
  }
}

const compare =
  (script: string): Bench =>
  async ({ say }) => {
    const measure = async (commit: string): Promise<FirstRun> => {
      const run = await runInClone(commit, script)
      say(`npm run ${script} at ${commit}: ${run.seconds.toFixed(0)} s, exit code ${run.exitCode}`)
      if (run.exitCode !== 0) for (const text of run.lines.slice(-15)) say(`  ${text}`)
      return run
    }
    const older = await measure(OLDER_COMMIT)
    const now = await measure('HEAD')
    const row = (name: string, unit: string, read: (run: FirstRun) => number): Row => ({
      name,
      unit,
      value: read(now),
      peer: { name: `commit ${OLDER_COMMIT}`, value: read(older) },
      ratio: read(now) / read(older),
    })
    const failure = (older.exitCode !== 0 || now.exitCode !== 0) && {
      note: `exit code ${now.exitCode}, and ${older.exitCode} at ${OLDER_COMMIT}`,
    }
    return [
      { ...row(`\`npm run ${script}\` in a fresh clone`, 's', run => run.seconds), aim: '<= 1', ...failure },
      row(`${script}: downloads of npm`, 'MiB', run => run.downloadedMiB),
    ]
  }

export const firstRun = inParts({ demo: compare('demo'), test: compare('test') })
