import { expect, test } from 'vitest'
import { accessLines, exposureLines } from './access.ts'

test('only the pods that Trellis starts are said to be closed', () => {
  expect(exposureLines({ status: {} })).toEqual([expect.stringContaining('closed to other pods')])
  expect(exposureLines({ status: { members: [] } })).toEqual([])
})

test("shows no key and no password that is among the user's secrets", () => {
  const privateKey = `0x${'17'.repeat(32)}`
  const rpc = 'https://node.example/v1?token=made-up-4711'
  const nodes = [{ name: 'a-0', role: 'validator', state: 'ready', endpoints: { rpc } }]
  const access = { testnet: 'net', chainId: '', parameters: {}, accounts: [{ address: '0xabc', privateKey }], nodes }
  expect(accessLines(access as never, 'env').join()).toContain(privateKey)
  expect(accessLines(access as never, 'env', [privateKey, rpc]).join()).not.toMatch(/1717|4711/)
})
