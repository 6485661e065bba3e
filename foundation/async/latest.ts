/**
 * Returns a proxy that forwards each access to the object that `current` returns at that moment. Callers can keep the
 * proxy while the object behind it is replaced, as after a restart. The proxy has no keys of its own, so it cannot be
 * listed or spread.
 */
export const latest = <T extends object>(current: () => T): T =>
  new Proxy({} as T, {
    get: (_, key) => {
      const value: unknown = Reflect.get(current(), key)
      return typeof value === 'function'
        ? (...args: unknown[]) => Reflect.apply(Reflect.get(current(), key) as () => unknown, current(), args)
        : value
    },
  })
