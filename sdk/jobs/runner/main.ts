// The process of an experiment's Job: `node runner.js --namespace NS --experiment NAME`. The testnet's Secret is
// mounted at /etc/trellis-runner/testnet, or at the path of --secret. The process logs JSON lines to stdout. On SIGTERM
// it lifts all faults and judges the run so far.
// The exit code is 0 if the outcome is in the experiment's status, whatever the outcome is. It is 1 for a defect. It is
// 3 if the arguments or the environment are invalid, the API server cannot be reached, or another runner takes over.
import { randomUUID } from 'node:crypto'
import { hostname } from 'node:os'
import { parseArgs } from 'node:util'
import { metricsAnswer, servePlain } from '../../../foundation/net/plain-server.ts'
import { runnerEnvironment, TESTNET_SECRET_DIR } from '../../../operator/chaos/names.ts'
import { RunnerMeters } from '../../../operator/runner/reporting/metrics.ts'
import { HandOverError, runStored } from '../../../operator/runner/run-experiment.ts'
import { Api } from '../../../operator/runtime/api.ts'
import { ApiError, ConnectionError } from '../../../operator/runtime/api-error.ts'
import { credentials } from '../../../operator/runtime/credentials.ts'
import { StartError } from '../../../operator/runtime/start-error.ts'
import { Log } from '../../../runtime/observe/log.ts'
import { connect } from '../../cluster/connect.ts'
import { type FormerLog, podLogsOfRun, saveLog } from '../../cluster/pod-logs.ts'
import { PROGRAM } from '../../program-names.ts'
import { jobEvidence } from './evidence.ts'

const USAGE =
  'usage: node runner.js --namespace NAMESPACE --experiment NAME [--secret FOLDER] [--metrics-port PORT] [--agent-port PORT] [--results URL --result-id ID] [--trust-script]'

const log = new Log({ write: line => process.stdout.write(line) })

function fail(error: unknown): never {
  const isExternal =
    error instanceof StartError ||
    error instanceof HandOverError ||
    error instanceof ApiError ||
    error instanceof ConnectionError ||
    (error instanceof Error && 'syscall' in error)
  if (isExternal) log.error('cannot run', { error: (error as Error).message })
  else log.error('defect', { error: error instanceof Error ? (error.stack ?? error.message) : String(error) })
  process.exit(isExternal ? 3 : 1)
}

function parseOptions() {
  const text = { type: 'string' } as const
  try {
    const optionTypes = {
      namespace: text,
      experiment: text,
      secret: text,
      'metrics-port': text,
      'agent-port': text,
      results: text,
      'result-id': text,
      'trust-script': { type: 'boolean' } as const,
    }
    const {
      namespace,
      experiment,
      secret = TESTNET_SECRET_DIR,
      'metrics-port': port,
      results: url,
      'result-id': id,
      'agent-port': agent,
      'trust-script': trustsScript = false,
    } = parseArgs({ options: optionTypes }).values
    if (port !== undefined && !/^\d{1,5}$/.test(port)) throw new Error(`--metrics-port: ${port} is not a port`)
    if (agent !== undefined && !/^\d{1,5}$/.test(agent)) throw new Error(`--agent-port: ${agent} is not a port`)
    const agentPort = agent === undefined ? undefined : Number(agent)
    if (namespace !== undefined && experiment !== undefined)
      return {
        namespace,
        experiment,
        secret,
        port,
        agentPort,
        trustsScript,
        result: url && id ? { url, namespace, id } : undefined,
      }
  } catch (error) {
    throw new StartError(`${(error as Error).message}; ${USAGE}`)
  }
  throw new StartError(USAGE)
}

async function main(): Promise<void> {
  const { namespace, experiment, secret, port, agentPort, trustsScript, result } = parseOptions()
  const config = credentials()
  const stop = new AbortController()
  const onSignal = (signal: string): void => {
    log.info('stopping', { signal })
    stop.abort(new Error('the runner was stopped'))
  }
  process.on('SIGTERM', () => onSignal('SIGTERM'))
  process.on('SIGINT', () => onSignal('SIGINT'))
  const api = new Api(config, { userAgent: 'trellis-runner' })
  const name = { namespace, name: experiment }
  const { [runnerEnvironment.uid]: uid, [runnerEnvironment.pod]: pod } = process.env
  const holder = pod ?? `${hostname()}-${randomUUID()}`
  const meters = new RunnerMeters({ namespace, experiment })
  if (port !== undefined) await serveMetrics(Number(port), meters)
  const images = process.env[runnerEnvironment.images]?.split(' ')
  const cluster = () => connect({ namespace }, PROGRAM, process.env)
  const former: FormerLog[] = []
  const evidence = jobEvidence(result, (over, record, signal) => podLogsOfRun(cluster(), over, record, signal, former))
  await runStored({
    evidence,
    ...(result && {
      onPodLeaving: testnet => (node, pod, container) =>
        void saveLog(cluster(), { testnet, node, pod, container }, former),
    }),
    api,
    name,
    uid,
    holder,
    images,
    secretFolder: secret,
    agentPort,
    trustsScript,
    log,
    meters,
    stop: stop.signal,
  })
  process.exit(0)
}

/** Serves the metrics. If the port cannot be opened, the run continues without them. */
async function serveMetrics(port: number, meters: RunnerMeters): Promise<void> {
  const pages = { '/metrics': async () => metricsAnswer(await meters.scrape()) }
  await servePlain('0.0.0.0', port, pages).catch(error =>
    log.warn('metrics are not served', { port, error: String(error) }),
  )
}

process.on('uncaughtException', fail)
process.on('unhandledRejection', fail)
main().catch(fail)
