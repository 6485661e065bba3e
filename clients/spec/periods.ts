// How a family declares the periods and forks of its chain. api/testnet/preset-calendar.ts makes a calendar of that
// (ADR 21).

type Fields = Readonly<Record<string, unknown>>

/** A value is a number of blocks or a height, or else a duration or a time as a calendar writes it. */
export type PeriodValue = number | string

/** What a Testnet says, as far as the periods of one group depend on it. */
export interface PeriodContext {
  /** This is `spec.chain`. */
  readonly chain: unknown
  /** The `client` of the group. */
  readonly client: unknown
  /** Whether a group of the testnet starts from a snapshot. */
  readonly hasStateSync: boolean
}

/** The setting of a client that decides an entry of the calendar. */
interface PeriodSetting {
  /** The name of the setting in the client's own documentation. */
  readonly name: string
  /** The file in the node's folder that has the setting. */
  readonly file: string
  /** The units in which the client can count it. */
  readonly units: readonly ('blocks' | 'ms')[]
  /** The lowest value that the client accepts. */
  readonly least?: PeriodValue | undefined
  /** Returns the value that the Testnet gives the setting: 0 if it is turned off, and undefined if it is not set. */
  read(context: PeriodContext): PeriodValue | undefined
  /**
   * Returns the fields that give the setting a value, in `file` or in `spec.chain`. `genesisTime` and all times are in
   * milliseconds since 1970.
   */
  write(amount: number, unit: 'blocks' | 'ms', genesisTime: number): { readonly file?: Fields; readonly chain?: Fields }
}

export interface PeriodSpec {
  /** This field of the calendar's entry has the period's value. */
  readonly field: 'every' | 'at' | 'lasts'
  /**
   * Returns the period's value where the Testnet sets none. Returns undefined if the chain then lacks the period, or if
   * Trellis cannot know it.
   */
  usual?(context: PeriodContext): PeriodValue | undefined
  /** The period has this value with `chain.periods: short`. */
  readonly short?: PeriodValue
  /** This is absent where the client has no setting for the period. */
  readonly setting?: PeriodSetting
}

/** The periods by their names in the calendar. Forks are in the order in which they must come. */
export type PeriodSpecs = Readonly<Record<string, PeriodSpec>>

/** Returns the value at a path of fields, or undefined if one of them is missing. */
export const fieldAt = (document: unknown, path: readonly string[]): unknown =>
  path.reduce((part, field) => (part as Fields | null | undefined)?.[field], document)

/** Returns a document that has only this value, at a path of fields. */
export const documentWith = (path: readonly string[], value: unknown): Fields =>
  path.reduceRight((inner, field) => ({ [field]: inner }), value) as Fields
