// The client of a testnet supervisor's control endpoint (control.ts).

import { connect } from 'node:net'
import { z } from 'zod'
import type { LinkRow } from '../../api/control/link.ts'
import type { ActionOptions, NodeAction, ProcessAct } from '../../api/control/node-action.ts'
import { USUAL_STOP_TIMEOUT_MS } from '../../api/observing/node-exit.ts'
import type { FaultStatus } from '../../api/observing/observation.ts'
import type { ChaosTarget } from '../../chaos/target/target.ts'
import { socketChannel } from '../../foundation/rpc/channels.ts'
import { ConnectionLost, connectRpc, type RemoteCalls } from '../../foundation/rpc/connection.ts'
import { LocalError } from '../errors.ts'
import type { LinkCalls } from '../network/protocol.ts'
import { CONTAINER_START_MS, readRecord, stopGraceMs, type TestnetRecord } from '../state/record.ts'
import { controlFile, readJson } from '../state/state-folder.ts'

const REQUEST_TIMEOUT_MS = 15_000
/** The limit is that of the record's file, because a message may contain the record. */
export const MAX_MESSAGE_CHARS = 64 * 1_024 * 1_024
const control = z.object({ port: z.int(), token: z.string() })

export interface ControlCalls {
  record(): TestnetRecord
  stop(): void
  act(node: string, action: NodeAction, options: ActionOptions): Promise<ProcessAct>
  links(call: keyof LinkCalls, request: unknown): Promise<unknown>
  putRelayRow(row: LinkRow): void
  endRelayRow(id: string): FaultStatus | undefined
}

/**
 * Resolves when the testnet supervisor has begun to stop; the data stays. Throws LocalError `supervisor-gone` when it
 * does not answer.
 */
export async function askStop(folder: string): Promise<void> {
  await ask(folder, calls => calls.stop())
}

/**
 * Returns the present record of the testnet supervisor. The file may be slightly older.
 * @throws LocalError `supervisor-gone`.
 */
export async function askRecord(folder: string): Promise<TestnetRecord> {
  return await ask(folder, calls => calls.record())
}

/**
 * Resolves when the action is done, with the process that it ended or paused. Throws LocalError, `refused` when the
 * testnet supervisor could not do it.
 */
export async function controlNode(
  folder: string,
  node: string,
  action: NodeAction,
  options: ActionOptions = {},
): Promise<ProcessAct> {
  const shutsDown = ['halt', 'restart', 'restore'].includes(action)
  const record = shutsDown ? readRecord(folder) : undefined
  const swapMs = record?.engine ? CONTAINER_START_MS : 0
  const stopMs = shutsDown ? Math.max(USUAL_STOP_TIMEOUT_MS, stopGraceMs(record?.nodes)) + swapMs : 0
  return await ask(folder, calls => calls.act(node, action, options), stopMs)
}

/**
 * Passes a call about link rules to the testnet's network process or engine agent.
 * @throws LocalError, with the code `refused` if the call failed there.
 */
export async function askNetwork<Call extends keyof LinkCalls>(
  folder: string,
  call: Call,
  request: Parameters<LinkCalls[Call]>[0],
): Promise<Awaited<ReturnType<LinkCalls[Call]>>> {
  return (await ask(folder, calls => calls.links(call, request))) as Awaited<ReturnType<LinkCalls[Call]>>
}

/** Returns the store for the link rules of the relays to other testnets. */
export const relayRows = (folder: string): NonNullable<ChaosTarget['linksToOthers']> => ({
  put: async (_, row) => void (await ask(folder, calls => calls.putRelayRow(row))),
  end: (_, id) => ask(folder, calls => calls.endRelayRow(id)),
})

/** Connects to the testnet supervisor for one call. `workMs` is how long that may wait for a node before it answers. */
async function ask<T>(folder: string, use: (calls: RemoteCalls<ControlCalls>) => Promise<T>, workMs = 0): Promise<T> {
  const parsed = control.safeParse(readJson(controlFile(folder)))
  if (!parsed.success) throw gone(folder, 'it has no control endpoint of this version of Trellis')
  const socket = connect({ host: '127.0.0.1', port: parsed.data.port, noDelay: true })
  socket.write(parsed.data.token)
  const timeoutMs = REQUEST_TIMEOUT_MS + workMs
  try {
    return await use(connectRpc<ControlCalls>(socketChannel(socket, MAX_MESSAGE_CHARS), {}, { timeoutMs }).call)
  } catch (error) {
    const { message, fix = 'see `trellis logs supervisor`' } = error as LocalError
    throw error instanceof ConnectionLost ? gone(folder, message) : new LocalError('refused', message, fix)
  } finally {
    socket.destroy()
  }
}

const gone = (folder: string, detail: string): LocalError =>
  new LocalError(
    'supervisor-gone',
    `the supervisor of ${folder} does not answer: ${detail}`,
    '`trellis up FILE` starts the testnet again with its data',
  )
