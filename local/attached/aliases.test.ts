import { expect, test } from 'vitest'
import type { TestnetGroup } from '../../api/testnet/testnet.ts'
import { refuseAliases } from './aliases.ts'

function groupsOf(urls: readonly string[], exec: object, hasIds = false): TestnetGroup[] {
  const nodes = urls.map((url, index) => ({ name: `n${index}`, url, ...(hasIds && { peerId: `id${index}` }) }))
  return [{ name: 'all', nodes, client: { exec } } as TestnetGroup]
}

const hosts: Record<string, string[]> = { a: ['10.0.0.1', 'fd00::1'], b: ['10.0.0.1'], own: ['127.0.0.1'] }
const resolve = async (host: string) => hosts[host === 'localhost' ? 'own' : host] ?? [host]
const bitcoin = { api: 'bitcoin' }

test.each<[string, string, boolean, object?, boolean?]>([
  ['http://a:1', 'http://10.0.0.1:1', true],
  ['http://[fd00::1]:1', 'http://a:1', true],
  ['http://localhost:1', 'http://own:1', true],
  ['http://a:1', 'http://b:1', false],
  ['http://a:1', 'http://10.0.0.2:1', false],
  ['http://a:1', 'http://10.0.0.1:2', false],
  ['http://a/1', 'http://10.0.0.1/2', false],
  ['http://a:1', 'http://10.0.0.1:1', false, { status: ['ask', '{name}'] }],
  ['http://a:1', 'http://10.0.0.1:1', false, bitcoin, true],
])('%s and %s are refused as one node: %s', async (a, b, isRefused, exec = bitcoin, hasIds = false) => {
  const problem = await refuseAliases(groupsOf([a, b], exec, hasIds), resolve).catch(String)
  expect(problem).toEqual(isRefused ? expect.stringContaining('are one node') : undefined)
})

test("asks this machine's resolver", async () => {
  const groups = groupsOf(['http://127.0.0.1:1', 'http://localhost:1'], { status: ['ask', '{url}'] })
  await expect(refuseAliases(groups)).rejects.toThrow('n0 and n1 are one node, because localhost leads to 127.0.0.1')
})
