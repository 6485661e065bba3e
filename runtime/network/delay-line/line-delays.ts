// Passes the delays in one node's link rules (*rows*) to the *delay line*, which delays packets in this process where
// the kernel lacks netem (delay-line.ts). `KernelLinks` calls it, both on one machine and in pods.
import { isOpen, type Link } from '../../../api/control/link.ts'
import type { NodeDelays } from '../kernel-links.ts'
import type { ActiveRow } from '../parts.ts'
import { type DelayLine, overloadText, splitForLine } from './delay-line.ts'
import { pair } from './frames.ts'

/** Returns the links of a link rule that need the line. */
export const slowLinks = ({ row }: Pick<ActiveRow, 'row'>): { readonly host: string; readonly link: Link }[] =>
  row.classes.flatMap(({ direction, link, peers }) => {
    const { line } = splitForLine(link)
    return direction === 'in' || isOpen(line) ? [] : peers.map(({ host }) => ({ host, link: line }))
  })

export class LineDelays implements NodeDelays {
  readonly #line: DelayLine
  readonly #address: string
  /** This id is part of each key, because a new pod may get the address of one whose link rules have not ended yet. */
  readonly #owner = crypto.randomUUID()
  /** The link rules that the line has, each with the line's count of dropped packets when it began. */
  readonly #rows = new Map<string, ActiveRow & { readonly droppedBefore: number }>()

  constructor(line: DelayLine, address: string) {
    this.#line = line
    this.#address = address
  }

  async apply(rows: readonly ActiveRow[], clock: () => number): Promise<void> {
    const ended = new Set(this.#rows.keys())
    for (const row of rows) {
      const key = this.keyOf(row)
      const slow = slowLinks(row)
      if (slow.length === 0) continue
      ended.delete(key)
      const known = this.#rows.get(key)
      if (known?.row === row.row && known.end === row.end) continue
      this.#rows.set(key, { ...row, droppedBefore: known?.droppedBefore ?? this.#line.dropped })
      const links = new Map(slow.map(({ host, link }) => [pair(this.#address, host), link]))
      await this.#line.set(key, { links, endsAt: performance.now() + row.end - clock() })
    }
    for (const key of ended) {
      await this.#line.set(key, undefined)
      this.#rows.delete(key)
    }
  }

  failureOf(row: ActiveRow): string | undefined {
    const known = this.#rows.get(this.keyOf(row))
    const dropped = known ? this.#line.dropped - known.droppedBefore : 0
    return dropped > 0 ? overloadText(dropped) : undefined
  }

  protected keyOf({ experiment, row }: ActiveRow): string {
    return `${this.#owner} ${experiment} ${row.id}`
  }
}
