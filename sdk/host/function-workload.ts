// A workload that is a function in the user's process. To the runner it is a program like any other.
import type { CommandEnd, CommandRequest, WorkloadProgram } from '../../chaos/target/target.ts'
import type { WorkloadNews, WorkloadState } from '../library/protocol.ts'

export class FunctionWorkload implements WorkloadProgram {
  readonly timeoutMs = 60_000
  readonly #ended = Promise.withResolvers<CommandEnd>()
  #request: CommandRequest | undefined

  run(request: CommandRequest): Promise<CommandEnd> {
    this.#request = request
    request.onStart()
    if (request.signal.aborted) this.#ended.resolve({ output: '' })
    request.signal.addEventListener('abort', () => this.#ended.resolve({ output: '' }))
    return this.#ended.promise
  }

  /** Takes what the function has reported, and returns what it is to do now. */
  exchange({ lines, problem }: WorkloadNews): WorkloadState {
    if (!this.#request) return 'waiting'
    if (this.#request.signal.aborted) return 'over'
    this.#request.onOutput!(lines)
    if (problem !== undefined) this.#ended.resolve({ output: '', problem })
    return 'running'
  }
}
