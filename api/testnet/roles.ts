// The roles of nodes. `validator` and `miner` are two words for one role; a node keeps the word that its group uses.

export const roleNames = ['bootstrap', 'validator', 'miner', 'full', 'light', 'load', 'attacker', 'twin'] as const
export type Role = (typeof roleNames)[number]

/** The role under which lists of processes show a service. No group can have it. */
export const SERVICE_ROLE = 'service'
export const isService = ({ role }: { readonly role?: string | undefined }): boolean => role === SERVICE_ROLE

/**
 * Returns whether the role is `twin`. A twin has the key of a validator, and runs only during a fault `twins`. It is
 * neither expected to answer nor judged.
 */
export const isTwin = ({ role }: { readonly role?: string }): boolean => role === 'twin'
/** Returns whether a process counts for the heads and the conditions of its testnet. Twins and services do not. */
export const followsChain = (process: { readonly role?: string }): boolean => !isTwin(process) && !isService(process)
export const TWIN_NOTE = 'runs only during a fault `twins`'

/** The two words for the role that produces blocks. */
export const producerRoles = ['miner', 'validator'] as const

/** Returns whether a node or a group produces blocks. */
export const isProducer = ({ role }: { readonly role?: string | undefined }): boolean =>
  producerRoles.some(word => word === role)

/** Returns the words that select the nodes of this role. */
export const roleWords = (role: string): readonly string[] => (isProducer({ role }) ? producerRoles : [role])

/**
 * Returns whether applications may get this node when they name none. They get no seed node, which serves peers, and no
 * attacker, which lies.
 */
export const servesApplications = (node: { readonly role: string }): boolean => node.role === 'full' || isProducer(node)
