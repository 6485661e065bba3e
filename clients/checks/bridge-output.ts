// Runs a command of a bridge, on this machine or in a pod, and returns what it printed.

import { BRIDGE_COMMAND_WITHIN_MS, type ChainVariables } from '../../api/testnet/bridge.ts'
import type { Exec } from '../../foundation/process/exec.ts'
import { endText } from '../../foundation/process/process-end.ts'
import { Redactor } from '../../foundation/secrets/redaction.ts'
import { secretsOfVariables } from '../../foundation/secrets/secret-values.ts'

/** The limit on stdout is enough for the longest allowed list of transfers. */
const MAX_CHARS = { stdout: 8 * 1_024 ** 2, stderr: 4_096 }

/** Runs a command, and resolves with its output. It rejects with the reason unless the command succeeds in time. */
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
  // Secrets are removed here, because the journal may not recognize the rest of one once the text is shortened.
  const output = new Redactor(secretsOfVariables({ ...process.env, ...env })).text(stderr.trim() || stdout)
  throw new Error(`${name} ${endText(exit.code, exit.signal, output)}`)
}
