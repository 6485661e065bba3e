// Lets the runner treat a function of the user's test like a workload program, which sends transactions and reports
// them as lines. The function runs in the user's process, and the library polls `exchange` to pass on its lines.

import type { CommandEnd, CommandRequest, WorkloadProgram } from '../../chaos/target/target.ts'
import { required } from '../../foundation/required.ts'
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

  /** Takes what the function has reported, and returns the state that tells it whether to wait, run or end. */
  exchange({ lines, problem }: WorkloadNews): WorkloadState {
    if (!this.#request) return 'waiting'
    if (this.#request.signal.aborted) return 'over'
    const onOutput = required(this.#request.onOutput, "the reader of the workload's output")
    onOutput(lines)
    if (problem !== undefined) this.#ended.resolve({ output: '', problem })
    return 'running'
  }
}
