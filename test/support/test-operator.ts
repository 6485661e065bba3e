// Runs an operator for tests, in this process or in its own. It uses free ports, and short times for elections and
// polls.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { KubeConfig } from '@kubernetes/client-node/dist/config.js'
import { type OperatorConfig, operatorConfigSchema } from '../../operator/config.ts'
import { openLimits } from '../../operator/limits.ts'
import { type OperatorOptions, type RunningOperator, startOperator } from '../../operator/operator.ts'
import { Log } from '../../runtime/observe/log.ts'

/**
 * These short times are for operators that tests kill, because the next operator has to wait for the end of the lease.
 */
export const quickElection = { leaseMs: 5_000, renewMs: 3_500, retryMs: 200 }
/**
 * An operator that is stopped releases its lease. So its lease can be long, and outlast an API server that is slow for
 * a while.
 */
const patientElection = { leaseMs: 30_000, renewMs: 20_000, retryMs: 1_000 }
export const quickPolls = { minMs: 300, maxMs: 300, firstMs: 100 }
const MAX_LOG_LINES = 400
const TAIL_LINES = 15

/** Runner settings. With them the operator runs experiments. */
export const testRunner = {
  image: 'operator:1',
  imagePullPolicy: 'IfNotPresent' as const,
  imagePullSecrets: [],
  role: { kind: 'ClusterRole' as const, name: 'trellis-runner' },
  resources: { requests: { cpu: '10m', memory: '32Mi' }, limits: { memory: '64Mi' } },
}

/** The operator serves this namespace only, unless `more` has other `namespaces`. */
export const testConfig = (namespace: string, more: Partial<OperatorConfig> = {}): OperatorConfig =>
  operatorConfigSchema.parse({
    namespaces: [namespace],
    namespace,
    listen: { host: '127.0.0.1', health: 0, api: 0 },
    nodes: { image: 'node:1' },
    limits: openLimits,
    operator: { pod: { app: 'operator' } },
    logLevel: 'debug',
    ...more,
  })

export interface TestOperator extends RunningOperator {
  /** Its newest log lines. */
  readonly lines: readonly string[]
  /** Returns the last log lines, to show when a wait fails. */
  readonly tail: () => string
  /** Stops the operator; resolves when it has stopped. */
  stop(): Promise<'lost' | 'stopped'>
}

let born = 0

export async function startTestOperator(
  kubeconfig: string,
  config: OperatorConfig,
  more: Partial<Pick<OperatorOptions, 'watchTimes' | 'pollTimes'>> = {},
): Promise<TestOperator> {
  const kubeConfig = new KubeConfig()
  kubeConfig.loadFromString(kubeconfig)
  const lines: string[] = []
  const write = (line: string) => {
    lines.push(line.trimEnd())
    if (lines.length > MAX_LOG_LINES) lines.shift()
  }
  const stop = new AbortController()
  const operator = await startOperator({
    config,
    kubeConfig,
    log: new Log({ write, level: config.logLevel }),
    identity: `o${born++}`,
    stop: stop.signal,
    electionTimes: patientElection,
    pollTimes: quickPolls,
    recheckSecretsMs: 2_000,
    ...more,
  })
  return {
    ...operator,
    lines,
    tail: () => lines.slice(-TAIL_LINES).join('\n'),
    stop: () => {
      stop.abort()
      return operator.ended
    },
  }
}

export interface OperatorProcess {
  readonly child: ChildProcess
  readonly identity: string
  readonly lines: readonly string[]
  kill(signal: NodeJS.Signals): void
  /** Resolves with its exit code when it has ended; null when a signal ended it. */
  ended(): Promise<number | null>
}

const programs = {
  /** This is the real program. */
  main: '../../dist/operator.js',
  /** This is the same program with quick elections and polls. */
  quick: '../fixtures/quick-operator.ts',
} as const

/** Starts an operator as a process, and writes its configuration and kubeconfig into `folder`. */
export function spawnOperator(
  program: keyof typeof programs,
  kubeconfig: string,
  config: OperatorConfig,
  folder: string,
): OperatorProcess {
  const identity = `p${born++}`
  const configFile = join(folder, `${identity}.json`)
  const kubeconfigFile = join(folder, `${identity}.kubeconfig`)
  writeFileSync(configFile, JSON.stringify(config))
  writeFileSync(kubeconfigFile, kubeconfig, { mode: 0o600 })
  const args = program === 'main' ? ['--config', configFile] : [kubeconfigFile, configFile, identity]
  const child = spawn(process.execPath, [resolve(import.meta.dirname, programs[program]), ...args], {
    env: { ...process.env, KUBECONFIG: kubeconfigFile, KUBERNETES_SERVICE_HOST: '' },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const lines: string[] = []
  let rest = ''
  child.stdout!.setEncoding('utf8').on('data', (text: string) => {
    const all = (rest + text).split('\n')
    rest = all.pop() ?? ''
    lines.push(...all)
    lines.splice(0, Math.max(0, lines.length - MAX_LOG_LINES))
  })
  const exit = once(child, 'exit')
  return {
    child,
    identity,
    lines,
    kill: signal => void child.kill(signal),
    ended: async () => {
      await exit
      return child.exitCode
    },
  }
}
