// The roles of nodes. Documents may say `validator` or `miner`; parsing turns both into `miner`.

export const roleNames = ['bootstrap', 'validator', 'miner', 'full', 'light', 'load', 'attacker', 'twin'] as const
export type Role = Exclude<(typeof roleNames)[number], 'validator'>

/** A twin has the key of a validator, and runs only during a fault `twins`. It is neither expected to answer nor judged. */
export const isTwin = ({ role }: { readonly role?: string }): boolean => role === 'twin'
export const TWIN_NOTE = 'runs only during a fault `twins`'

/** The two words for the role that produces blocks. */
export const producerRoles = ['miner', 'validator'] as const

/** Returns `miner` for `validator`, and any other name unchanged. */
export const canonicalRole = <Name extends string>(name: Name) =>
  (name === 'validator' ? 'miner' : name) as Exclude<Name, 'validator'> | 'miner'
