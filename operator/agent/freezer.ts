// Keeps processes stopped through a child process, native/freeze.c. The kernel continues them when that child ends,
// which happens at a thaw, when its lease expires, or when the net agent dies (ADR 28).
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'

export class Freezer {
  readonly #child: ChildProcessWithoutNullStreams
  readonly #answers: AsyncIterator<string>
  /** Resolves when the processes run again. The value is the reason, or undefined after a `thaw`. */
  readonly ended: Promise<string | undefined>

  /** Starts the native program, with its first lease. */
  constructor(program: string, leaseMs: number) {
    const child = spawn(program, ['freeze'])
    let complaint = ''
    child.on('error', ({ message }) => {
      complaint = message
    })
    child.stderr.on('data', text => {
      complaint += text
    })
    // A write to a child that has ended fails. That can be ignored, because `#request` notices the missing answer.
    child.stdin.on('error', () => {})
    this.ended = new Promise(resolve =>
      child.on('close', code => resolve(code === 0 ? undefined : complaint.trim() || 'its lease has ended')),
    )
    this.#child = child
    this.#answers = createInterface(child.stdout)[Symbol.asyncIterator]()
    void this.renew(leaseMs)
  }

  /** Stops the processes, which are listed parents first. Returns false if the freeze has ended. */
  async stop(pids: readonly number[]): Promise<boolean> {
    const answers = await Promise.all(pids.map(pid => this.#request(`stop ${pid}`)))
    return answers.every(Boolean)
  }

  /** Replaces the lease. Returns false if the freeze has ended. */
  renew(leaseMs: number): Promise<boolean> {
    return this.#request(`lease ${leaseMs}`)
  }

  /** Continues the processes. Returns false if the freeze had already ended. */
  async thaw(): Promise<boolean> {
    this.#child.stdin.end()
    return (await this.ended) === undefined
  }

  /** Sends one command to the child, and waits for its answer. Returns false if the child has ended instead. */
  async #request(line: string): Promise<boolean> {
    this.#child.stdin.write(`${line}\n`)
    const { done } = await this.#answers.next()
    return !done
  }
}
