// The command has these two names. Messages use them to say what to run next.

export const PROGRAM = 'trellis'
export const PLUGIN = 'kubectl trellis'
