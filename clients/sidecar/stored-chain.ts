// Reads what a stopped client has on its disk, before it starts again and its peers can refill it (ADR 11).
import { z } from 'zod'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import type { ClientStart } from '../../api/observing/observation.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { truncated } from '../../foundation/text/truncated.ts'
import type { NodeProcess } from '../../runtime/node-process.ts'
import { commandRunner } from '../generic/exec-commands.ts'
import { hashSchema } from '../observer/answer.ts'
import { redactorOf } from './redactor.ts'

const MAX_PROBLEM_CHARS = 400
const newestBlock = z.object({ height: z.int().min(0), hash: hashSchema.optional() })

/** Runs `exec.stored`, and returns its answer or its problem. Returns undefined if the client has no such command. */
export async function readStoredChain(node: NodeProcess, config: SidecarConfig): Promise<ClientStart['stored']> {
  const { stored, startTimeoutMs } = config.client
  if (!stored) return undefined
  try {
    const printed = await commandRunner({ node, config, isTraced: true }, startTimeoutMs)(stored)
    const json = tryParseJson(printed)
    const { data } = newestBlock.safeParse(typeof json === 'number' ? { height: json } : json)
    if (!data) throw new Error(`expected a height, or JSON with \`height\`, but it printed "${printed.trim()}"`)
    return data
  } catch (error) {
    return { problem: truncated(redactorOf(config).text((error as Error).message), MAX_PROBLEM_CHARS) }
  }
}
