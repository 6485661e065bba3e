import { expect, onTestFinished, test, vi } from 'vitest'
import { isAlive, refOf } from './process-identity.ts'

test('where `ps` tells the identity, a process also lives for a command in another time zone', () => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin')
  onTestFinished(() => {
    platform.mockRestore()
    vi.unstubAllEnvs()
  })
  vi.stubEnv('TZ', 'JST-9')
  const ref = refOf(process.pid) ?? null
  vi.stubEnv('TZ', 'EST5')
  expect(ref?.identity).toMatch(/\d\d:\d\d:\d\d \d{4}$/)
  expect(isAlive(ref)).toBe(true)
})
