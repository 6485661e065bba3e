// `trellis restart`: restarts one node of a running testnet, with or without its data.
import type { Testnet } from '../api/testnet/testnet.ts'
import { pause } from '../foundation/async/pause.ts'
import { suggest } from '../foundation/text/command-line.ts'
import { restartAdvice, upAdvice } from './advice.ts'
import { LocalError } from './errors.ts'
import { readyTimeoutMs } from './start/ready-timeout.ts'
import { claimed } from './state/experiment-claim.ts'
import { cannotRun } from './state/record.ts'
import type { LocalTestnet } from './state/testnets.ts'
import { askRecord, controlNode } from './supervisor/control-client.ts'

/**
 * A node has at least this long to become ready. That is enough after a wipe too, because a node is ready before it has
 * synced.
 */
const READY_WITHIN_MS = 60_000
const POLL_EVERY_MS = 100

export interface NodeRestart {
  /** Whether to delete the node's data first. */
  readonly wipe: boolean
  /** Whether to restart it even if an experiment runs on the testnet. */
  readonly force: boolean
}

/**
 * Resolves when the node is ready again.
 * @throws LocalError when an experiment runs on the testnet, or with the reason why the node does not get ready
 */
export async function restartNode(
  testnet: LocalTestnet,
  node: string,
  { wipe, force }: NodeRestart,
  signal: AbortSignal,
): Promise<void> {
  const { folder, name, standing, record } = testnet
  if (standing !== 'running')
    throw new LocalError('not-running', `testnet ${name} does not run`, upAdvice({ file: 'FILE', ...record, name }))
  const running = force ? undefined : claimed(folder)
  if (running)
    throw new LocalError(
      'experiment-running',
      `experiment ${running.experiment} runs on testnet ${name}, and a restart would invalidate its result`,
      `wait for it, end it with ${suggest`chaos abort ${name}`}, or add --force`,
    )
  await controlNode(folder, node, 'restart', { wipe, byHand: true })
  await awaitReady(testnet, node, signal)
}

/**
 * Resolves when a node that was started again is ready.
 * @throws LocalError with the reason why it does not get ready
 */
export async function awaitReady(
  { folder, name, record }: LocalTestnet,
  node: string,
  signal: AbortSignal,
): Promise<void> {
  const withinMs = Math.max(READY_WITHIN_MS, record ? readyTimeoutMs(record.testnet as Testnet) : 0)
  const deadline = Date.now() + withinMs
  for (;;) {
    const now = (await askRecord(folder)).nodes.find(each => each.name === node)
    const reason = now?.reason
    if (now?.state === 'ready') return
    if (now && cannotRun(now))
      throw new LocalError('node-failed', `${node} cannot run: ${reason}`, restartAdvice(name, node, reason))
    const state = `${node} is ${now?.state ?? 'gone'}${reason ? ` (${reason})` : ''}`
    if (signal.aborted) throw new LocalError('interrupted', state, 'the restart continues without this command')
    if (Date.now() >= deadline)
      throw new LocalError(
        'not-ready',
        `${state}, ${withinMs / 1_000} s after its restart`,
        `see ${suggest`logs ${name} ${node}`}`,
      )
    await pause(POLL_EVERY_MS)
  }
}
