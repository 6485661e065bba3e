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
  /** What it printed, with the seconds since its start. */
  readonly lines: readonly { readonly at: number; readonly text: string }[]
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
    const elapsed = (): number => (performance.now() - began) / 1_000
    const lines: FirstRun['lines'][number][] = []
    const child = spawn('sh', ['-c', `npm run ${script} 2>&1`], { cwd, env, stdio: ['ignore', 'pipe', 'inherit'] })
    createInterface(child.stdout).on('line', text => lines.push({ at: elapsed(), text }))
    const [exitCode] = await once(child, 'close')
    const seconds = elapsed()
    return { seconds, exitCode, lines, downloadedMiB: Number.parseInt((await $`du -sm ${npmCache}`).stdout, 10) }
  } finally {
    await rm(root, { recursive: true, force: true })
  }
}

/**
 * Returns the time outside the experiment, which lasts from the wait for a steady state until the testnet is taken
 * down.
 */
function secondsOutside({ seconds, lines }: FirstRun): number {
  const [from, to] = [/^steady state/, /^taking .* down/].map(line => lines.find(({ text }) => line.test(text))?.at)
  if (!from || !to) throw new Error(`the demo ran no experiment:\n${lines.map(({ text }) => text).join('\n')}`)
  return seconds - (to - from)
}

const compare =
  (script: string, name: string, aim: string, secondsOf: (run: FirstRun) => number): Bench =>
  async ({ say }) => {
    const measure = async (commit: string): Promise<FirstRun> => {
      const run = await runInClone(commit, script)
      say(`npm run ${script} at ${commit}: ${run.seconds.toFixed(0)} s, exit code ${run.exitCode}`)
      if (run.exitCode !== 0) for (const { text } of run.lines.slice(-15)) say(`  ${text}`)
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
      { ...row(name, 's', secondsOf), aim, ...failure },
      row(`${script}: downloads of npm`, 'MiB', run => run.downloadedMiB),
    ]
  }

export const firstRun = inParts({
  demo: compare('demo', 'demo: outside the experiment', '<= 1', secondsOutside),
  test: compare('test', 'test: all of it', '<= 1', run => run.seconds),
})
