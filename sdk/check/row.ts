// Defines a row in the output of `trellis check`.

/**
 * `missing` means that a requirement is not met. `without` means that testnets work, but that something cannot be done
 * or measured.
 */
export type CheckState = 'ok' | 'missing' | 'without'

export interface CheckRow {
  readonly name: string
  readonly state: CheckState
  /** Says what the check has found. */
  readonly found: string
  /** Says what the user should do. It is empty if the state is `ok`. */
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

/** Tells whether all requirements are met. */
export const isFit = (rows: readonly CheckRow[]): boolean => rows.every(({ state }) => state !== 'missing')
