// trellis up FILE: runs a Testnet on this machine until Ctrl-C, or in the background with --detach.
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { type Command, Option } from 'commander'
import { downAdvice, upAdvice } from '../../local/advice.ts'
import { type ProvisionedTestnet, provision } from '../../local/provision.ts'
import { readyTimeoutMs } from '../../local/ready-timeout.ts'
import { cannotRun, type TestnetRecord } from '../../local/record.ts'
import { rootOfStateFolders, targetsFile } from '../../local/state-folder.ts'
import { supervise } from '../../local/supervise.ts'
import { assertNoNamespace, readTestnet, renamed } from '../../sdk/documents.ts'
import { UsageError } from '../../sdk/errors.ts'
import { listenForInterrupts } from '../../sdk/interrupts.ts'
import { localAccess } from '../../sdk/local/access.ts'
import { observeNodes } from '../../sdk/local/node-status.ts'
import { programsOf } from '../../sdk/local/programs.ts'
import { openSavedIfNamed } from '../../sdk/local/saved.ts'
import { runDetached } from '../../sdk/local/up.ts'
import { nodeRows } from '../../sdk/model/node-rows.ts'
import { nodeTroubles } from '../../sdk/model/node-troubles.ts'
import { startLine } from '../../sdk/model/start-line.ts'
import { explainError } from '../errors.ts'
import type { SetExit } from '../exit-codes.ts'
import { exitCode } from '../exit-codes.ts'
import { stderrProgress } from '../progress.ts'
import type { Terminal } from '../terminal.ts'
import { accessLines } from '../views/access.ts'
import { nodeTable } from '../views/nodes.ts'
import { parseSeconds } from './numbers.ts'
import { openTestnet } from './open.ts'
import { addPlaceOptions, clusterOf, type PlaceOptions } from './place.ts'

interface UpOptions extends PlaceOptions {
  readonly detach?: boolean
  readonly open?: boolean
  readonly name?: string
  readonly from?: string
  readonly timeout?: number
  readonly forceConflicts?: boolean
}

export function addUp(program: Command, terminal: Terminal, setExit: SetExit): void {
  addPlaceOptions(program.command('up [file]').description('run a Testnet on this machine or in a cluster'))
    .option(
      '-d, --detach',
      'return once all nodes are ready (in a cluster: immediately); the testnet runs until `trellis down`',
    )
    .addOption(new Option('--open', 'show it in the browser once it is ready, until Ctrl-C').conflicts('detach'))
    .option('--name <name>', 'run it under another name')
    .option('--from <saved>', 'begin with the chain that `trellis save` wrote; without a file, also with its Testnet')
    .option('--timeout <seconds>', 'how long to wait until all nodes are ready', parseSeconds)
    .option('--force-conflicts', 'take over fields that another field manager set (in a cluster)')
    .action((file: string | undefined, options: UpOptions) => up(file, options, terminal, setExit))
}

async function up(named: string | undefined, options: UpOptions, terminal: Terminal, setExit: SetExit): Promise<void> {
  const from = await openSavedIfNamed(options.from)
  const file = named ?? from?.manifest.file
  if (file === undefined)
    throw new UsageError("missing required argument 'file'", 'name a Testnet, or a saved one with --from')
  const cluster = await clusterOf(options, terminal)
  if (cluster) {
    if (from) throw new UsageError('--from works only on this machine', 'leave it out')
    const { upInCluster } = await import('./up-in-cluster.ts')
    const { name, namespace } = await upInCluster(file, options, cluster, terminal)
    if (options.open) await openTestnet(name, { ...options, namespace }, terminal)
    return
  }
  const testnet =
    from && named === undefined ? renamed(from.manifest.testnet, options.name) : readTestnet(file, options.name)
  assertNoNamespace(testnet)
  const { name } = testnet.metadata
  const root = rootOfStateFolders(terminal.env)
  const programs = programsOf(testnet, file, terminal.env)
  const progress = stderrProgress(terminal.live)
  const interrupts = listenForInterrupts(() =>
    progress.line('stopping; press Ctrl-C again to kill the nodes immediately'),
  )
  const ended = new AbortController()
  let provisioned: ProvisionedTestnet | undefined
  try {
    const request = { root, testnet, file: resolve(file), ...programs, from, signal: interrupts.stop }
    provisioned = await provision(request, text => progress.line(text))
    const { folder } = provisioned
    if (provisioned.resumed) progress.line(`${name} continues from the data in ${folder}`)
    if (from) progress.line(`${name} continues from height ${from.manifest.height} of ${options.from}`)
    const timeoutMs = options.timeout ?? readyTimeoutMs(testnet)
    const starting = (record: TestnetRecord): void => progress.update(startLine(record))
    const reported = new Map<string, string>()
    const report = (record: TestnetRecord): void => reportTroubles(record, reported, line => terminal.err(line))
    const showRunning = async (record: TestnetRecord, end: string): Promise<void> => {
      await showReady(record, terminal, () => progress.clear())
      report(record)
      if (record.nodes.some(cannotRun)) setExit(exitCode.failed)
      terminal.err(metricsLine(folder))
      terminal.err(`${name} runs${end}`)
    }
    if (options.detach) {
      const record = await runDetached(root, provisioned, timeoutMs, interrupts.stop, starting)
      return await showRunning(record, `; \`trellis status ${name}\` shows its status, ${downAdvice(name)}`)
    }
    let ready = false
    const by = await supervise({
      root,
      name,
      readyTimeoutMs: timeoutMs,
      stop: interrupts.stop,
      force: interrupts.force,
      onChange: record => {
        if (interrupts.stop.aborted) return
        if (ready) report(record)
        else starting(record)
      },
      onReady: record => {
        ready = true
        void showRunning(record, ` until Ctrl-C; \`trellis status ${name}\` in another terminal shows its status`)
        // The testnet keeps running when its page cannot be served.
        if (options.open)
          openTestnet(name, {}, terminal, ended.signal).catch(error =>
            terminal.err(explainError(error, terminal.errorPaint).text),
          )
      },
      warn: message => progress.line(message),
    })
    progress.clear()
    if (by === 'request') terminal.err(`${name} was ended by \`trellis down\``)
    else terminal.err(by === 'ttl' ? `${name} is down: its ttl has expired` : `${name} is down${kept(provisioned)}`)
    if (!ready) setExit(exitCode.interrupted)
  } catch (error) {
    progress.clear()
    if (provisioned && kept(provisioned)) terminal.err(`${name} does not run${kept(provisioned)}`)
    throw error
  } finally {
    progress.clear()
    ended.abort()
    interrupts.release()
  }
}

/** Says that the next `up` can continue from the nodes' data; empty when there is none, as when they never were ready. */
const kept = ({ folder, record }: ProvisionedTestnet): string =>
  existsSync(folder) ? `, its data is kept: ${upAdvice(record)}, ${downAdvice(record.name)}` : ''

const metricsLine = (folder: string): string => `Prometheus finds its metrics through ${targetsFile(folder)} (file_sd)`

async function showReady(record: TestnetRecord, terminal: Terminal, before: () => void): Promise<void> {
  const observation = await observeNodes(record)
  const { value, notes } = await localAccess(record, { value: nodeRows(record.nodes, observation.nodes), notes: [] })
  before()
  terminal.out(nodeTable(value.nodes, { wide: false, columns: terminal.columns, paint: terminal.paint }))
  for (const line of [...accessLines(value, `\`trellis env ${record.name}\``), ...notes]) terminal.err(line)
}

/** Prints a line when nodes crash, cannot run or are ready again. */
function reportTroubles(
  { name: testnet, nodes }: TestnetRecord,
  reported: Map<string, string>,
  print: (line: string) => void,
) {
  const changed = nodes.filter(node => {
    const { name, state, reason = '' } = node
    const trouble = cannotRun(node) ? 'cannot run' : state === 'waiting' ? 'restarts' : undefined
    const now = state === 'ready' ? '' : trouble && `${trouble}: ${reason}`
    if (now === undefined || (reported.get(name) ?? '') === now) return false
    reported.set(name, now)
    return true
  })
  for (const line of nodeTroubles(testnet, changed)) print(line)
  for (const { name, state, reason } of changed)
    if (state === 'waiting') print(`${name} restarts: ${reason}`)
    else if (state === 'ready') print(`${name} is ready again`)
}
