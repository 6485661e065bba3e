// Runs the commands of the testnet's file that query a client and send it transactions.

import pLimit from 'p-limit'
import { endText } from '../../foundation/process/process-end.ts'
import { type CommandOutcome, RunningCommand } from '../../foundation/process/running-command.ts'
import { required } from '../../foundation/required.ts'
import { replaceUrlSecrets } from '../../foundation/secrets/credentials.ts'
import { REDACTED } from '../../foundation/secrets/redaction.ts'
import { asChainCommand } from '../../runtime/host/native.ts'
import type { ChainApiParts } from '../observer/chain-api.ts'
import { ContractError } from '../observer/contract-error.ts'
import { QUERY_WITHIN_MS } from '../observer/query-limit.ts'
import { clientEnvironment } from '../presets/environment.ts'

/** The first answer gets more time, because a command that keeps running loads its libraries first. */
const FIRST_ANSWER_WITHIN_MS = 10_000
/** Only the end of stderr is kept, which is enough for the reason and a stack trace below it. */
const MAX_CHARS = { stdout: 16 * 1_024 * 1_024, stderr: 8_192 }
export const MAX_SHOWN_CHARS = 200

interface Place extends Pick<ChainApiParts, 'node'> {
  readonly config: {
    readonly dataDir: string
    readonly client: Pick<ChainApiParts['config']['client'], 'env' | 'entrypoint'>
  }
  /**
   * Whether the tracer follows the command's writes, so that a later power loss can undo them. That is needed if the
   * command opens the client's data.
   */
  readonly isTraced?: boolean
}

/** Starts a command in the node's process group, so that it pauses and ends with the node. */
function start(
  { node, config: { client, dataDir }, isTraced }: Place,
  words: readonly string[],
  onPrint = (): void => {},
) {
  const name = replaceUrlSecrets(words.join(' '), () => REDACTED).slice(0, MAX_SHOWN_CHARS)
  const child = node.spawn(words, {
    cwd: client.entrypoint ? process.cwd() : dataDir,
    env: { ...clientEnvironment(dataDir, client), ...(!isTraced && asChainCommand) },
    hasInput: true,
  })
  const command = new RunningCommand(child, { maxChars: MAX_CHARS, kill: () => child.kill('SIGKILL') })
  child.stdout.on('data', () => (command.stdout.isCut ? command.close() : onPrint()))
  function failure({ code, signal, error }: CommandOutcome): Error {
    if (command.stdout.isCut) return new Error(`${name} printed more than ${MAX_CHARS.stdout} characters`)
    // This is a mistake in the file, so waiting for the client would not help.
    if (error?.message.includes('ENOENT'))
      return new ContractError(`the program ${words[0]} or its interpreter was not found (ENOENT)`)
    return error ?? new Error(`${name} ${endText(code, signal, command.stderr.text)}`)
  }
  return { name, command, input: required(child.stdin, 'the input of a command'), failure }
}

/**
 * Returns a function that runs a command and resolves with what it prints. After a timeout, the function rejects until
 * that command has ended.
 */
export function commandRunner(place: Place, withinMs = QUERY_WITHIN_MS) {
  let late: string | undefined
  return async (words: readonly string[], text = ''): Promise<string> => {
    if (late) throw new Error(`${late}, and still runs`)
    const { name, command, input, failure } = start(place, words)
    input.end(text)
    const end = await command.within(withinMs, command.ended)
    if (end?.code === 0 && !command.stdout.isCut) return command.stdout.text
    if (end) throw failure(end)
    late = `${name} did not end within ${withinMs / 1_000} s`
    void command.ended.then(() => {
      late = undefined
    })
    throw Object.assign(new Error(late), { name: 'TimeoutError' })
  }
}

/**
 * Returns a function that writes a line to a command that keeps running, and resolves with the line that it prints. A
 * command that has ended or was too slow is started again for the next line, so that a late answer is not taken for
 * that of another question.
 */
export function lineRunner(place: Place, words: readonly string[]): (line: string) => Promise<string> {
  let running: ReturnType<typeof start> | undefined
  /** The answer to the last line. */
  let answer = Promise.withResolvers<string>()
  const inTurn = pLimit(1)

  /** Starts the command. Its next line of output resolves `answer`, and its end rejects it. */
  function launch(): ReturnType<typeof start> {
    const started = start(place, words, () => {
      const { text } = started.command.stdout
      const end = text.indexOf('\n')
      if (running === started && end >= 0) answer.resolve(text.slice(0, end))
    })
    void started.command.ended.then(end => {
      if (running !== started) return
      running = undefined
      answer.reject(started.failure(end))
    })
    return started
  }

  /** Writes one line, and waits for the line that answers it. After any error the command is closed. */
  async function ask(line: string): Promise<string> {
    const ms = running ? QUERY_WITHIN_MS : FIRST_ANSWER_WITHIN_MS
    answer = Promise.withResolvers()
    running ??= launch()
    const { name, command, input } = running
    try {
      const { text } = command.stdout
      if (text.slice(text.indexOf('\n') + 1).trim() !== '')
        throw new Error(`${name} printed more than one line for a height; write other output to standard error`)
      command.stdout.clear()
      input.write(`${line}\n`)
      const printed = await command.within(ms, answer.promise)
      if (printed !== undefined) return printed
      throw new Error(`${name} printed no line within ${ms / 1_000} s; it must flush its output after each`)
    } catch (error) {
      running = undefined
      command.close()
      throw error
    }
  }

  return line => inTurn(ask, line)
}
