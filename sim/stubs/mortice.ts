// Replaces mortice, libp2p's read-write lock. The library shares a lock between all users of one name in a process, so
// simulated nodes would wait for each other.
type Release = () => void
interface Waiting {
  readonly isWriter: boolean
  readonly enter: () => void
}
interface LockOptions {
  readonly signal?: AbortSignal
}

export default function mortice() {
  const waiting: Waiting[] = []
  let readers = 0
  let isWriting = false
  const next = (): void => {
    for (let first = waiting[0]; first; first = waiting[0]) {
      if (isWriting || (first.isWriter && readers > 0)) return
      waiting.shift()
      if (first.isWriter) isWriting = true
      else readers++
      first.enter()
    }
  }
  const lock =
    (isWriter: boolean) =>
    ({ signal }: LockOptions = {}): Promise<Release> => {
      signal?.throwIfAborted()
      return new Promise(resolve => {
        let isHeld = true
        const release = (): void => {
          if (!isHeld) return
          isHeld = false
          if (isWriter) isWriting = false
          else readers--
          next()
        }
        waiting.push({ isWriter, enter: () => resolve(release) })
        next()
      })
    }
  return { readLock: lock(false), writeLock: lock(true), finalize: () => {} }
}
