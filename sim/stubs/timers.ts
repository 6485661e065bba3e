// Replaces node:timers/promises, which does not use the global timers.
type Options = { readonly signal?: AbortSignal }

/** @throws AbortError when the signal aborts */
export function setTimeout<T>(ms?: number, value?: T, { signal }: Options = {}): Promise<T> {
  return new Promise((resolve, reject) => {
    const fail = (): void => {
      clearTimeout(timer)
      reject(new DOMException('The operation was aborted', 'AbortError'))
    }
    const timer = globalThis.setTimeout(() => {
      signal?.removeEventListener('abort', fail)
      resolve(value as T)
    }, ms)
    if (signal?.aborted) fail()
    else signal?.addEventListener('abort', fail, { once: true })
  })
}

export const setImmediate = (): Promise<void> => new Promise(resolve => void globalThis.setImmediate(resolve))
