import { Duplex, type Readable, type Writable } from 'node:stream'

/** Joins two streams into one. The types of Node.js lack this form of `Duplex.from`. */
export const duplexFrom = (readable: Readable, writable: Writable): Duplex =>
  Duplex.from({ readable, writable } as never)
