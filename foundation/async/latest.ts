/** Returns an object that stands for whichever one `current` returns when it is used. It has no keys of its own to list. */
export const latest = <T extends object>(current: () => T): T =>
  new Proxy({} as T, {
    get: (_, key) => {
      const value: unknown = Reflect.get(current(), key)
      return typeof value === 'function'
        ? (...args: unknown[]) => Reflect.apply(Reflect.get(current(), key) as () => unknown, current(), args)
        : value
    },
  })
