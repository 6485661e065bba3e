// Runs bin/trellis as users do, with its own state folder and stub nodes.
import { type ChildProcess, spawn } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { exitCodes, type SuiteResult, type Verdict } from '../../api/results/verdict.ts'
import { throwIfOverloaded } from '../support/overload.ts'
import { stub, temporaryRoot } from './testnet-folder.ts'

const trellis = resolve(import.meta.dirname, '../../bin/trellis')

/** Environment for `commandLine`: testnets run the node itself instead of the stub. */
export const realNodes: NodeJS.ProcessEnv = { TRELLIS_NODE_PROGRAM: undefined }

export interface Outcome {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
}

export interface Started {
  readonly child: ChildProcess
  readonly ended: Promise<Outcome>
  /** Returns what the command has written so far. */
  output(): Outcome
}

export interface CommandLine {
  /** TRELLIS_HOME of its commands. */
  readonly home: string
  /** Working directory of its commands. */
  readonly folder: string
  /** The variables that its commands get besides those of this process. */
  readonly env: NodeJS.ProcessEnv
  /** Writes a file into `folder`; returns its name. */
  file(name: string, text: string | Uint8Array): string
  /** Text of a file in `folder`. */
  read(name: string): string
  start(args: readonly string[], more?: NodeJS.ProcessEnv): Started
  /**
   * Starts the command in its own process group, as a terminal does, so that `process.kill(-pid)` reaches all its
   * processes.
   */
  startAlone(args: readonly string[]): Started
  /** @throws Error after which the test is repeated, if the command prints the verdict of an overloaded run as JSON */
  run(...args: string[]): Promise<Outcome>
  /** Starts the testnet of this YAML in the background. @throws Error with what the command wrote when it fails */
  up(yaml: string): Promise<void>
  /** Starts a line in bash, in which `trellis` is the command under test. */
  shell(line: string): Started
  /** Takes every testnet down and removes everything. */
  remove(): Promise<void>
}

/** With the launcher in PATH, messages call it `trellis`. */
export const withLauncherInPath = (env: NodeJS.ProcessEnv, launcher = trellis): NodeJS.ProcessEnv => ({
  ...env,
  PATH: `${env.PATH}:${dirname(launcher)}`,
})

export function commandLine(env: NodeJS.ProcessEnv = {}, launcher = trellis): CommandLine {
  const { root, remove } = temporaryRoot()
  const home = join(root, 'state')
  const folder = join(root, 'files')
  mkdirSync(folder)
  const start = (args: readonly string[], more: NodeJS.ProcessEnv = {}): Started => begin(launcher, args, more)
  const begin = (program: string, args: readonly string[], more: NodeJS.ProcessEnv = {}, detached = false): Started => {
    const all = { ...process.env, TRELLIS_HOME: home, TRELLIS_NODE_PROGRAM: stub, NO_COLOR: '1', ...env, ...more }
    const child = spawn(program, args, {
      detached,
      cwd: folder,
      env: withLauncherInPath(all, launcher),
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    let stdout = ''
    let stderr = ''
    child.stdout.on('data', chunk => {
      stdout += chunk
    })
    child.stderr.on('data', chunk => {
      stderr += chunk
    })
    const ended = new Promise<Outcome>((done, reject) => {
      child.once('error', reject)
      child.once('close', code => done({ code, stdout, stderr }))
    })
    return { child, ended, output: () => ({ code: child.exitCode, stdout, stderr }) }
  }
  const run = async (...args: string[]): Promise<Outcome> => {
    const outcome = await start(args).ended
    if (outcome.code === exitCodes.inconclusive && args.includes('json')) {
      const printed = JSON.parse(outcome.stdout || '{}') as Verdict | SuiteResult
      if ('findings' in printed) throwIfOverloaded(printed)
    }
    return outcome
  }
  const file = (name: string, text: string | Uint8Array): string => {
    writeFileSync(join(folder, name), text)
    return name
  }
  return {
    home,
    folder,
    env,
    file,
    read: name => readFileSync(join(folder, name), 'utf8'),
    start,
    startAlone: args => begin(launcher, args, {}, true),
    run,
    up: async yaml => {
      const { code, stderr } = await run('up', file('testnet.yaml', yaml), '--detach')
      if (code !== 0) throw new Error(`trellis up ended with ${code}:\n${stderr}`)
    },
    shell: line => begin('bash', ['-c', line], { PATH: `${dirname(launcher)}:${process.env.PATH ?? ''}` }),
    remove: async () => {
      const names = existsSync(home) ? readdirSync(home) : []
      for (const name of names)
        if (!name.startsWith('.')) await takeDownDirectly(home, name).catch(() => run('down', name))
      remove()
    },
  }
}

/** Does what `trellis down` does, without the half second of CPU time that the start of a command takes. */
async function takeDownDirectly(home: string, name: string): Promise<void> {
  const { takeDown } = await import('../../local/stop/take-down.ts')
  const { chooseTestnet } = await import('../../local/state/testnets.ts')
  await takeDown(chooseTestnet(home, name), false, () => {})
}

/**
 * Returns the YAML of a Testnet with the groups `name: count`. The name of a group decides how its stub nodes behave
 * (test/fixtures/stub-node.ts).
 */
export function testnetYaml(
  name: string,
  groups: Readonly<Record<string, number>>,
  chain = '{ blockInterval: 100ms }',
): string {
  const lines = Object.entries(groups).map(([group, count]) => `    - { name: ${group}, role: miner, count: ${count} }`)
  return `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata:
  name: ${name}
spec:
  chain: ${chain}
  network: { topology: { shape: full } }
  groups:
${lines.join('\n')}
`
}

export function experimentYaml(testnet: string, faults: string): string {
  return `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata:
  name: cut
spec:
  testnet: ${testnet}
  faults:
    - ${faults}
`
}
