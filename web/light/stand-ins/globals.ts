// The globals of Node.js that the node and its SSZ library use. The bundler puts these in their place.
export { Buffer } from 'buffer/index.js'

/** A boxed number, which `clearTimeout` still accepts. */
const withUnref = (id: number): unknown => Object.assign(id, { unref: () => {} })

export const setTimeout = (work: () => void, ms: number): unknown => withUnref(self.setTimeout(work, ms))
export const setInterval = (work: () => void, ms: number): unknown => withUnref(self.setInterval(work, ms))
export const setImmediate = (work: () => void, ...values: unknown[]): unknown => self.setTimeout(work, 0, ...values)
