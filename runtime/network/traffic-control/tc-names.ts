// Names in the traffic scheduler. The root's handle identifies the agent's schedulers.
export const ROOT_HANDLE = '7e11'
/** The class that drops packets silently. */
export const BLACKHOLE_MINOR = 0xfffe
/** Handles of the delay inside of a rate limit, apart from those of the classes' own schedulers. */
export const INNER_HANDLES = 0x2000

export const hex = (number: number): string => number.toString(16)
export const classId = (minor: number): string => `${ROOT_HANDLE}:${hex(minor)}`
