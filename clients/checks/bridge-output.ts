// What a command of a bridge has printed, on this machine or in a pod.

import { BRIDGE_COMMAND_WITHIN_MS } from '../../api/bridge.ts'
import { endText } from '../../foundation/process-end.ts'
import { Redactor } from '../../foundation/redaction.ts'
import { type CommandChild, RunningCommand } from '../../foundation/running-command.ts'
import { secretsIn } from '../../foundation/secret-fields.ts'

/** Enough for a list of the most transfers. */
const MAX_CHARS = { stdout: 8 * 1_024 ** 2, stderr: 4_096 }

/** Waits for a command that was just started, and resolves with its output. Rejects with the reason unless it succeeds in time. */
export async function bridgeOutput(
  child: CommandChild,
  { words, env, leadsGroup }: { readonly words: readonly string[]; readonly env: object; readonly leadsGroup: boolean },
  signal?: AbortSignal,
): Promise<string> {
  const command = new RunningCommand(child, { leadsGroup, maxChars: MAX_CHARS })
  child.once('exit', () => command.kill())
  const end = await command.within(BRIDGE_COMMAND_WITHIN_MS, command.ended, signal)
  command.close()
  if (end?.code === 0) return command.stdout.text
  const name = `\`${words.slice(0, 2).join(' ')}\``
  if (!end) throw new Error(`${name} did not end within ${BRIDGE_COMMAND_WITHIN_MS / 1_000} s`)
  if (end.error) throw new Error(`${name} cannot be started: ${end.error.message}`)
  // Once the text is abridged, the journal would not recognise the rest of a key.
  const output = new Redactor(secretsIn({ env })).text(command.stderr.text.trim() || command.stdout.text)
  throw new Error(`${name} ${endText(end.code, end.signal, output)}`)
}
