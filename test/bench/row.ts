// A benchmark returns rows. Each row has a figure, and what that figure is compared with in the same run.

export interface Row {
  readonly name: string
  readonly value: number
  readonly unit: string
  /** What the hardware or the network would allow, in the same unit, measured in the same run unless `note` says so. */
  readonly floor?: number
  /**
   * This is the value divided by the floor, or by the peer's value. 1 is perfect. For a rate less is worse, and for a
   * time more is worse.
   */
  readonly ratio?: number
  /** What the project set out to reach, as text: `<= 2 s`. */
  readonly aim?: string
  /** A published or measured figure of another project for the same thing. */
  readonly peer?: { readonly name: string; readonly value: number }
  readonly note?: string
  /** Rows with the same name share one line of the table, and this names the column of each. */
  readonly column?: string
  /** This text is shown in that column instead of the value and the unit. */
  readonly text?: string
}

export interface BenchOptions {
  /** If true, the benchmark takes the whole measurement instead of its short version. */
  readonly long: boolean
  /** For `clients`, `mutants` and `explore`: the rows to measure, by their names up to a colon. For `versus`, `verdicts` and `workload`: its parts. */
  readonly only: RegExp
  /**
   * This replaces the usual number of repetitions: of each row in `clients`, of each sound chain in `mutants`, and of
   * each bug in `explore`.
   */
  readonly trials?: number | undefined
  /** Prints a line of progress. */
  readonly say: (line: string) => void
}

export type Bench = (options: BenchOptions) => Promise<Row[]>

/** Returns a benchmark that runs the parts which `--only` selects by their names. */
export const inParts =
  (parts: Readonly<Record<string, Bench>>): Bench =>
  async options => {
    const rows: Row[] = []
    for (const [name, part] of Object.entries(parts)) if (options.only.test(name)) rows.push(...(await part(options)))
    return rows
  }

/** Returns the row with its floor, and its ratio to that floor. */
export const against = (floor: number, row: Omit<Row, 'floor' | 'ratio'>): Row => ({
  ...row,
  floor,
  ratio: row.value / floor,
})

/** Returns the nearest-rank percentile for 0 < p <= 100, or NaN for an empty list. */
export function percentile(values: readonly number[], p: number): number {
  const sorted = [...values].sort((a, b) => a - b)
  return sorted[Math.min(sorted.length - 1, Math.ceil((p / 100) * sorted.length) - 1)] ?? Number.NaN
}

export const median = (values: readonly number[]): number => percentile(values, 50)
