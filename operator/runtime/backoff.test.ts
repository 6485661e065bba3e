import { describe, expect, test } from 'vitest'
import { MAX_RETRY_AFTER_MS, retryAfterMs } from './backoff.ts'

describe('backoff', () => {
  test.each([
    [undefined, undefined],
    ['2', 2_000],
    ['0', 0],
    ['86400', MAX_RETRY_AFTER_MS],
    ['Fri, 20 Nov 2026 12:00:05 GMT', 5_000],
    ['Fri, 20 Nov 2026 11:00:00 GMT', 0],
    ['soon', undefined],
  ])('Retry-After %s is %s ms', (header, expected) => {
    expect(retryAfterMs(header, Date.parse('2026-11-20T12:00:00Z'))).toBe(expected)
  })
})
