// Runs the commands of the testnet's file that query a client and send it transactions.
import { endText } from '../../foundation/process-end.ts'
import { workLimitMs } from '../../foundation/time-lapse.ts'
import { exemptFromFaults } from '../../runtime/host/native.ts'
import type { NodeChild } from '../../runtime/node-process.ts'
import type { ChainApiParts } from './chain-api.ts'

const ANSWER_WITHIN_MS = workLimitMs(3_000)
/** A command that keeps running loads its libraries first. */
const FIRST_ANSWER_WITHIN_MS = workLimitMs(10_000)
const MAX_ANSWER_CHARS = 16 * 1_024 * 1_024
export const MAX_SHOWN_CHARS = 200
/** Of its errors: enough for the reason and a stack trace below it. */
const MAX_ERROR_CHARS = 4_096

type Place = Pick<ChainApiParts, 'node' | 'config'>

interface Started {
  readonly child: NodeChild
  readonly name: string
  /** Resolves with the exit code and how it ended, once the programs that it started have ended too. */
  readonly ended: Promise<{ readonly code: number | null; readonly error: Error }>
  /** What it has printed and nobody has taken. */
  printed: string
}

function start(
  { node, config: { client, dataDir } }: Place,
  command: readonly string[],
  onPrint = (): void => {},
): Started {
  const name = command.join(' ').slice(0, MAX_SHOWN_CHARS)
  const child = node.spawn(command, { cwd: dataDir, env: { ...client.env, ...exemptFromFaults }, hasInput: true })
  const { promise: ended, resolve } = Promise.withResolvers<Awaited<Started['ended']>>()
  const started = { child, name, ended, printed: '' }
  let errors = ''
  child.stdin!.on('error', () => {})
  child.stdout.setEncoding('utf8').on('data', text => {
    started.printed += text
    if (started.printed.length <= MAX_ANSWER_CHARS) return onPrint()
    child.kill('SIGKILL')
    child.stdout.destroy()
    resolve({ code: null, error: new Error(`${name} printed more than ${MAX_ANSWER_CHARS} characters`) })
  })
  child.stderr.setEncoding('utf8').on('data', text => {
    errors = (errors + text).slice(-MAX_ERROR_CHARS)
  })
  child.once('error', error => resolve({ code: null, error }))
  child.once('close', (code, signal) => resolve({ code, error: new Error(`${name} ${endText(code, signal, errors)}`) }))
  return started
}

/** Rejects with the text, and kills the command, when the answer does not come in time. */
async function within<T>(ms: number, { child }: Started, answer: Promise<T>, late: () => string): Promise<T> {
  const timeout = Promise.withResolvers<never>()
  const timer = setTimeout(() => {
    child.kill('SIGKILL')
    timeout.reject(new Error(late()))
  }, ms)
  return await Promise.race([answer, timeout.promise]).finally(() => clearTimeout(timer))
}

/** Returns a function that runs a command and resolves with what it prints. One that takes too long must end before the next starts. */
export function commandRunner(place: Place): (command: readonly string[]) => Promise<string> {
  let late: string | undefined
  return async command => {
    if (late) throw new Error(`${late}, and still runs`)
    const started = start(place, command)
    started.child.stdin!.end()
    const { code, error } = await within(ANSWER_WITHIN_MS, started, started.ended, () => {
      late = `${started.name} did not end within ${ANSWER_WITHIN_MS / 1_000} s`
      void started.ended.then(() => {
        late = undefined
      })
      return late
    })
    if (code !== 0) throw error
    return started.printed
  }
}

/**
 * Returns a function that writes a line to a command that keeps running, and resolves with the line that it prints. A command that
 * has ended, or was too slow, is started again for the next line, so that no answer is taken for that of another question.
 */
export function lineRunner(place: Place, command: readonly string[]): (line: string) => Promise<string> {
  let running: Started | undefined
  /** Of the last line. */
  let answer = Promise.withResolvers<string>()
  let queue: Promise<unknown> = Promise.resolve()

  function launch(): Started {
    const started = start(place, command, () => {
      const end = started.printed.indexOf('\n')
      if (running === started && end >= 0) answer.resolve(started.printed.slice(0, end))
    })
    void started.ended.then(({ error }) => {
      if (running !== started) return
      running = undefined
      answer.reject(error)
    })
    return started
  }

  async function ask(line: string): Promise<string> {
    const ms = running ? ANSWER_WITHIN_MS : FIRST_ANSWER_WITHIN_MS
    answer = Promise.withResolvers()
    running ??= launch()
    const started = running
    try {
      if (started.printed.slice(started.printed.indexOf('\n') + 1).trim() !== '')
        throw new Error(`${started.name} printed more than one line for a height; write other output to standard error`)
      started.printed = ''
      started.child.stdin!.write(`${line}\n`)
      const late = `${started.name} printed no line within ${ms / 1_000} s; it must flush its output after each`
      return await within(ms, started, answer.promise, () => late)
    } catch (error) {
      running = undefined
      started.child.kill('SIGKILL')
      started.child.stdin!.destroy()
      throw error
    }
  }

  return line => {
    const asked = queue.then(() => ask(line))
    queue = asked.catch(() => {})
    return asked
  }
}
