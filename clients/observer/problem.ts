// Finds out why a client that runs and answers does not work: from its API, from a line of its output, or from its
// refusal to make blocks.

import type { ChainApi } from './chain-api.ts'
import type { ClientWatch } from './client-watch.ts'
import type { Production } from './production.ts'

/**
 * A client has recovered from a printed failure if it has a block that was made this long after the line. The margin
 * allows for the clocks of other machines.
 */
const RECOVERED_AFTER_MS = 5_000
/**
 * A problem that the API reports counts as lasting after this time. It may pass by itself, as while a client starts.
 */
const LASTING_MS = 10_000

export class ClientProblem {
  readonly #api: Pick<ChainApi, 'crashIn'>
  readonly #watch: Pick<ClientWatch, 'head' | 'headSince' | 'problem'>
  readonly #production: Pick<Production, 'problem'> | undefined
  #printed: { readonly text: string; readonly since: number } | undefined

  constructor(
    api: Pick<ChainApi, 'crashIn'>,
    watch: Pick<ClientWatch, 'head' | 'headSince' | 'problem'>,
    production?: Pick<Production, 'problem'>,
  ) {
    this.#production = production
    this.#api = api
    this.#watch = watch
  }

  /** Takes a line that the client has written. Returns the cause if the line says that the client has given up. */
  read(line: string): string | undefined {
    const text = this.#api.crashIn?.(line)
    // Later errors usually follow from the first.
    if (text !== undefined && this.#stillPrinted === undefined) this.#printed = { text, since: Date.now() }
    return text
  }

  /** Returns the problem, or undefined while the client works. */
  get text(): string | undefined {
    return this.#stillPrinted ?? this.#production?.problem ?? this.#watch.problem?.text
  }

  /** Returns the problem once it is not going to pass by itself. */
  get lasting(): string | undefined {
    const { problem } = this.#watch
    return (
      this.#stillPrinted ??
      this.#production?.problem ??
      (problem && Date.now() - problem.since >= LASTING_MS ? problem.text : undefined)
    )
  }

  /** Returns the failure that the client has printed, unless a later block shows that it has recovered. */
  get #stillPrinted(): string | undefined {
    const printed = this.#printed
    // A block was made no later than it was seen. If a fast clock has dated it later, an old block could otherwise look
    // like a recovery.
    const madeAt = Math.min(this.#watch.head?.timestamp ?? 0, this.#watch.headSince)
    return printed && madeAt < printed.since + RECOVERED_AFTER_MS ? printed.text : undefined
  }
}
