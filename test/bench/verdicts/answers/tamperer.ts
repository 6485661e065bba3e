// Decides which answers the proxy changes, and logs what passes it.
import { Chance } from '../../../../foundation/math/chance.ts'
import { fieldAt, leavesOf, otherValue } from './fields.ts'
import type { Call, HiddenNode } from './hidden-nodes.ts'

export interface PlannedBug {
  /** `change` hits one answer about a final block, and `error` all later requests of the kind. */
  readonly sort: 'change' | 'error'
  readonly kind: string
  /** The number of such answers or requests that pass before it. */
  readonly after: number
  /** Limits a change to this field, and so to the next answer that has it. */
  readonly field?: string | undefined
  /** The id seeds the bug's random choices, and names the bug in the log and in the text of an error. */
  readonly id: string
}

export interface Hit {
  readonly id: string
  readonly request: string
  readonly change?: { readonly path: string; readonly from: unknown; readonly to: unknown }
}

/** A line of the log, for each request or answer at which a bug of this sort could begin. `hit` is present if one did. */
export interface LogEntry extends Pick<PlannedBug, 'sort' | 'kind'> {
  readonly at: number
  readonly hit?: Hit | undefined
}

export const errorText = (id: string): string => `planted <${id}>`

const requestOf = ({ method, params }: Call): string => `${method} ${JSON.stringify(params)}`

export class Tamperer {
  readonly #node: Pick<HiddenNode, 'kindOf' | 'isAboutFinalBlock'>
  readonly #log: (entry: LogEntry) => void
  readonly #waiting: Set<PlannedBug>
  readonly #counts = new Map<string, number>()
  readonly #errors = new Map<string, string>()
  readonly #changedRequests = new Set<string>()

  constructor(
    node: Pick<HiddenNode, 'kindOf' | 'isAboutFinalBlock'>,
    bugs: readonly PlannedBug[],
    log: (entry: LogEntry) => void,
  ) {
    this.#node = node
    this.#waiting = new Set(bugs)
    this.#log = log
  }

  /** Returns the text of the error that the call gets instead of an answer, if any. */
  errorFor(call: Call): string | undefined {
    const kind = this.#node.kindOf(call)
    const [bug] = this.#countAndFindDue('error', kind)
    if (bug) {
      this.#waiting.delete(bug)
      this.#errors.set(kind, errorText(bug.id))
    }
    this.#log({ at: Date.now(), sort: 'error', kind, hit: bug && { id: bug.id, request: requestOf(call) } })
    return this.#errors.get(kind)
  }

  /** Changes the result in the response if that is planned, and returns whether it did. */
  async change(call: Call, response: { result?: unknown }): Promise<boolean> {
    if (leavesOf(response, 'result').length === 0) return false
    if (!(await this.#node.isAboutFinalBlock(call, response.result))) return false
    const kind = this.#node.kindOf(call)
    const hit = this.#applyFirst(this.#countAndFindDue('change', kind), requestOf(call), response)
    this.#log({ at: Date.now(), sort: 'change', kind, hit })
    return hit !== undefined
  }

  #countAndFindDue(sort: PlannedBug['sort'], kind: string): PlannedBug[] {
    const passed = this.#counts.get(`${sort} ${kind}`) ?? 0
    this.#counts.set(`${sort} ${kind}`, passed + 1)
    return [...this.#waiting].filter(bug => bug.sort === sort && bug.kind === kind && bug.after <= passed)
  }

  #applyFirst(due: readonly PlannedBug[], request: string, response: object): Hit | undefined {
    // The record could not tell two changes of one request apart.
    if (this.#changedRequests.has(request)) return undefined
    for (const bug of due) {
      const leaves = leavesOf(response, 'result').filter(({ path }) => !bug.field || fieldAt(path) === bug.field)
      if (leaves.length === 0) continue
      const chance = new Chance(bug.id)
      const { path, value: from, replace } = chance.pick(leaves)
      const to = otherValue(from, chance)
      replace(to)
      this.#waiting.delete(bug)
      this.#changedRequests.add(request)
      return { id: bug.id, request, change: { path, from, to } }
    }
    return undefined
  }
}
