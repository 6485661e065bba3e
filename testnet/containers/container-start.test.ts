import { expect, test } from 'vitest'
import { containerStart } from './container-start.ts'

const facts = { args: [], ownEnv: { OURS: '1' }, env: {}, user: '', hasTracer: true }

test('empties only the variables that would change our Node.js, and remembers what the image had', () => {
  const { TRELLIS_IMAGE_ENV, ...env } = containerStart({ ...facts, env: { LD_PRELOAD: 'a.so', NODE_ID: '7' } }).env
  expect(env).toEqual({ LD_PRELOAD: '', OURS: '1' })
  expect(JSON.parse(TRELLIS_IMAGE_ENV!)).toEqual({ LD_PRELOAD: 'a.so', OURS: null, TRELLIS_IMAGE_ENV: null })
})

test('adds capabilities only for root', () => {
  const users = ['', 'root', '0:5', '1000:0', 'rootless', 'chain']
  expect(users.filter(user => containerStart({ ...facts, user }).capAdd.length > 0)).toEqual(['', 'root', '0:5'])
})
