// The globals of Node.js that the node and its SSZ library use. The bundler puts these in their place.
export { Buffer } from 'buffer/index.js'

/** Gives a timer the method `unref` of Node.js. The result is a boxed number, which `clearTimeout` still accepts. */
const withUnref = (id: number): unknown => Object.assign(id, { unref: () => {} })

export const setTimeout = (work: () => void, ms: number): unknown => withUnref(self.setTimeout(work, ms))
export const setInterval = (work: () => void, ms: number): unknown => withUnref(self.setInterval(work, ms))

/** This uses a message and no timer, because browsers delay the timers of a page that is not visible. */
export function setImmediate(work: (...values: unknown[]) => void, ...values: unknown[]): void {
  immediates.push(() => work(...values))
  channel.port2.postMessage(null)
}
const immediates: (() => void)[] = []
const channel = new MessageChannel()
channel.port1.addEventListener('message', () => immediates.shift()?.())
channel.port1.start()
