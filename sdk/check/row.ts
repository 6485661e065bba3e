// One result of `trellis check`. Pure.

/** `missing`: a requirement is not met. `without`: testnets work, but something cannot be done or measured. */
export type CheckState = 'ok' | 'missing' | 'without'

export interface CheckRow {
  readonly name: string
  readonly state: CheckState
  /** What was found. */
  readonly found: string
  /** What to do; empty when it is ok. */
  readonly fix: string
}

export const ok = (name: string, found: string): CheckRow => ({ name, state: 'ok', found, fix: '' })
export const missing = (name: string, found: string, fix: string): CheckRow => ({
  name,
  state: 'missing',
  found,
  fix,
})
export const without = (name: string, found: string, fix: string): CheckRow => ({
  name,
  state: 'without',
  found,
  fix,
})

/** Whether nothing that is needed is missing. */
export const isFit = (rows: readonly CheckRow[]): boolean => rows.every(({ state }) => state !== 'missing')
