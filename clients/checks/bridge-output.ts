// What a command of a bridge has printed, on this machine or in a pod.

import { BRIDGE_COMMAND_WITHIN_MS, type ChainVariables } from '../../api/testnet/bridge.ts'
import type { Exec } from '../../foundation/process/exec.ts'
import { endText } from '../../foundation/process/process-end.ts'
import { Redactor } from '../../foundation/secrets/redaction.ts'
import { secretsIn } from '../../foundation/secrets/secret-fields.ts'

/** Enough for a list of the most transfers. */
const MAX_CHARS = { stdout: 8 * 1_024 ** 2, stderr: 4_096 }

/** Runs a command, and resolves with its output. Rejects with the reason unless it succeeds in time. */
export async function bridgeOutput(
  exec: Exec,
  words: readonly string[],
  env: ChainVariables,
  signal: AbortSignal,
): Promise<string> {
  const name = `\`${words.slice(0, 2).join(' ')}\``
  const request = { env, signal, timeoutMs: BRIDGE_COMMAND_WITHIN_MS, maxChars: MAX_CHARS }
  const { exit, stdout, stderr } = await exec(words, request).catch((error: Error) => {
    throw new Error(`${name} could not run: ${error.message}`)
  })
  if (exit?.code === 0) return stdout
  if (!exit) throw new Error(`${name} did not end within ${BRIDGE_COMMAND_WITHIN_MS / 1_000} s`)
  // Once the text is abridged, the journal would not recognise the rest of a key.
  const output = new Redactor(secretsIn({ env: { ...process.env, ...env } })).text(stderr.trim() || stdout)
  throw new Error(`${name} ${endText(exit.code, exit.signal, output)}`)
}
