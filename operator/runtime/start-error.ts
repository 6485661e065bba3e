/** An error in the arguments or the environment of a process; the message says how to fix it. */
export class StartError extends Error {
  override readonly name = 'StartError'
}
