import { hash, timingSafeEqual } from 'node:crypto'

/** Compares digests of equal length in constant time, so that the response time does not reveal the secret. */
export const isSameSecret = (a: string, b: string): boolean =>
  timingSafeEqual(hash('sha256', a, 'buffer'), hash('sha256', b, 'buffer'))
