// The handles and class ids that Trellis uses with `tc`. The handle of the root identifies its schedulers.
export const ROOT_HANDLE = '7e11'
/** The class that drops packets silently. */
export const BLACKHOLE_MINOR = 0xfffe
/** The handles of the delays inside rate limits begin here, apart from those of the classes' own schedulers. */
export const INNER_HANDLES = 0x2000

export const hex = (number: number): string => number.toString(16)
export const classId = (minor: number): string => `${ROOT_HANDLE}:${hex(minor)}`
