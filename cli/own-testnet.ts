// A testnet for the duration of one command. It has a separate state folder, so that its name cannot collide with another.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import type { Testnet } from '../api/testnet.ts'
import { plural } from '../foundation/format.ts'
import { LocalError } from '../local/errors.ts'
import { type ProvisionOptions, provision } from '../local/provision.ts'
import { readyTimeoutMs } from '../local/ready-timeout.ts'
import { cannotRun, type TestnetRecord } from '../local/record.ts'
import { supervise } from '../local/supervise.ts'
import { findTestnet, type LocalTestnet } from '../local/testnets.ts'
import type { Interrupts } from '../sdk/interrupts.ts'
import { observeNodes } from '../sdk/local/node-status.ts'
import { programsOf } from '../sdk/local/programs.ts'
import { startLine } from '../sdk/model/start-line.ts'
import { localConditions } from '../testnet/convergence.ts'
import type { ProgressDisplay } from './progress.ts'
import type { Terminal } from './terminal.ts'
import { conditionLines } from './views/status.ts'

const CONVERGE_TIMEOUT_MS = 90_000
const OBSERVE_EVERY_MS = 500

/** Where a long command writes, and what interrupts it. */
export interface CommandContext {
  readonly progress: ProgressDisplay
  readonly terminal: Terminal
  readonly interrupts: Interrupts
}

export interface OwnTestnet extends Pick<ProvisionOptions, 'from' | 'timeLapse'> {
  readonly testnet: Testnet
  /** The file that describes it. */
  readonly file: string
  /** Whether to wait until it finalizes blocks. */
  readonly finalizing: boolean
}

/**
 * Starts the testnet, calls `use` once it has converged, and always takes it down again. An interrupt takes it down at once,
 * but waits for `use` when that was called. Throws LocalError when the nodes do not get ready.
 */
export async function withOwnTestnet(
  { testnet, file, finalizing, from, timeLapse }: OwnTestnet,
  context: CommandContext,
  use: (local: LocalTestnet) => Promise<void>,
): Promise<void> {
  const { progress, terminal, interrupts } = context
  if (interrupts.stop.aborted) return
  const { name } = testnet.metadata
  const root = mkdtempSync(join(tmpdir(), 'trellis-own-'))
  const over = new AbortController()
  const giveUp = (): void => over.abort()
  interrupts.stop.addEventListener('abort', giveUp)
  try {
    await provision({
      root,
      testnet,
      file: resolve(file),
      ...programsOf(testnet, file, terminal.env),
      from,
      timeLapse,
      signal: over.signal,
    })
    if (from) progress.line(`${name} continues from height ${from.manifest.height} of ${from.path}`)
    const running = Promise.withResolvers<TestnetRecord | undefined>()
    let ready = false
    const supervised = supervise({
      root,
      name,
      readyTimeoutMs: readyTimeoutMs(testnet),
      stop: over.signal,
      force: interrupts.force,
      onChange: now => {
        if (!ready && !over.signal.aborted) progress.update(startLine(now))
      },
      onReady: started => {
        ready = true
        running.resolve(started)
      },
      warn: message => progress.line(message),
    })
    // The supervisor ends before the nodes are ready only when it failed or was interrupted.
    supervised.then(() => running.resolve(undefined), running.reject)
    try {
      const started = await running.promise
      if (!started || interrupts.stop.aborted) return
      const unable = started.nodes.find(cannotRun)
      if (unable) {
        const reason = `${unable.name} cannot run: ${unable.reason}`
        throw new LocalError('node-failed', reason, 'fix that and run it again')
      }
      interrupts.stop.removeEventListener('abort', giveUp)
      progress.line(`${name}: ${plural(started.nodes.filter(({ state }) => state === 'ready').length, 'node')} ready`)
      const local = findTestnet(root, name)
      if (local === undefined)
        throw new LocalError('not-found', `${name} is gone`, 'something removed its folder; run it again')
      await converge(local, finalizing, context)
      if (!interrupts.stop.aborted) await use(local)
    } finally {
      over.abort()
      progress.update(`taking ${name} down`)
      await supervised
      progress.clear()
    }
  } finally {
    interrupts.stop.removeEventListener('abort', giveUp)
    rmSync(root, { recursive: true, force: true, maxRetries: 3, retryDelay: 50 })
  }
}

/** Waits until all conditions hold. After the timeout the run begins anyway, and its steady-state phase decides. */
async function converge(
  { record }: LocalTestnet,
  finalizing: boolean,
  { progress, terminal, interrupts }: CommandContext,
): Promise<void> {
  if (record === undefined) return
  // The record was read when these were ready; their addresses do not change.
  const nodes = record.nodes.filter(({ joins }) => !joins).map(node => ({ ...node, state: 'ready' as const }))
  const deadline = Date.now() + CONVERGE_TIMEOUT_MS
  while (!interrupts.stop.aborted && Date.now() < deadline) {
    const now = await observeNodes({ name: record.name, nodes })
    const list = localConditions(now, record.chain).filter(
      ({ name }) => name !== 'Ready' && (finalizing || name !== 'Finalizing'),
    )
    if (list.every(({ holds }) => holds)) {
      progress.line(`converged: ${list.map(({ reason }) => reason).join(', ')}`)
      return
    }
    const missing = list.find(condition => !condition.holds)
    progress.update(
      terminal.live
        ? conditionLines(list, [], terminal.errorPaint)
        : `waiting for ${missing?.name}: ${missing?.reason}`,
    )
    await new Promise(done => setTimeout(done, OBSERVE_EVERY_MS))
  }
}
