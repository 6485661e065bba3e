// Runs a component, such as etcd, for the tests. Its log goes to a file, and it does not outlive the tests.
import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs'
import { lessGoCollection } from '../../tools/go-collector.ts'
import { until } from './until.ts'

const MAX_LOG_LINES = 15
const setpriv = ['/usr/bin/setpriv', '/bin/setpriv'].find(path => existsSync(path))

export interface ComponentProcess {
  readonly name: string
  readonly pid: number
  running(): boolean
  /** The log's last lines. */
  log(): string
  /** Resolves when the process is gone. */
  kill(signal?: NodeJS.Signals): Promise<void>
  /** Freezing and thawing send SIGSTOP and SIGCONT. A frozen component is alive but does not answer. */
  freeze(): void
  thaw(): void
}

/** Starts `program` in the folder `cwd`, and does not wait until it is ready. */
export function startComponent(
  name: string,
  program: string,
  args: readonly string[],
  { cwd, logFile }: { cwd: string; logFile: string },
): ComponentProcess {
  // A test runner that is killed cannot clean up, so the kernel is told to kill the component when its parent dies.
  const [command, ...before] = setpriv ? [setpriv, '--pdeathsig', 'KILL', '--', program] : [program]
  const log = openSync(logFile, 'a')
  const env = { ...process.env, ...lessGoCollection }
  const child: ChildProcess = spawn(command!, [...before, ...args], { cwd, env, stdio: ['ignore', log, log] })
  closeSync(log)
  let failure: Error | undefined
  child.on('error', error => {
    failure = error
  })
  const running = () => !failure && child.exitCode === null && child.signalCode === null
  return {
    name,
    pid: child.pid ?? -1,
    running,
    log: () => failure?.message ?? lastLines(logFile),
    async kill(signal = 'SIGKILL') {
      if (running()) child.kill(signal)
      await until(`${name} ends after ${signal}`, { withinMs: 30_000, everyMs: 10 }, () => !running())
    },
    freeze: () => void child.kill('SIGSTOP'),
    thaw: () => void child.kill('SIGCONT'),
  }
}

export const lastLines = (file: string): string =>
  existsSync(file) ? readFileSync(file, 'utf8').trimEnd().split('\n').slice(-MAX_LOG_LINES).join('\n') : ''
