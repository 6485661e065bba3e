import { expect, test } from 'vitest'
import type { UserCommand } from '../../api/commands.ts'
import type { NodeStatus } from '../../api/observation.ts'
import { testnetSchema } from '../../api/testnet.ts'
import type { Api } from '../runtime/api.ts'
import type { Writer } from '../runtime/writer.ts'
import { podCommands } from './pod-commands.ts'

test('gives a command on selected pods the id of the chain, also if one observer has no status', async () => {
  const nodes = ['a', 'b'].map(name => ({ name, url: `http://${name}` }))
  const groups = [{ name: 'all', role: 'validator', count: 2, nodes, client: { exec: { api: 'cometbft' } } }]
  const header = { apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'net' } }
  const { signal } = new AbortController()
  const sent: unknown[] = []
  const runner = { metadata: { name: 'runner' }, spec: { containers: [{ name: 'runner' }] } }
  const commands = await podCommands({
    api: { get: async () => runner, send: async (request: unknown) => sent.push(request) } as unknown as Api,
    writer: {} as Writer,
    testnet: testnetSchema.parse({ ...header, spec: { chain: { protocol: 'exec' }, groups } }),
    runner: { namespace: 'lab', name: 'runner' },
    prefix: 'run',
    selectedUrl: node => `http://${node}`,
    observers: nodes.map(({ name, url }) => ({
      name,
      statusUrl: url,
      adminUrl: url,
      request: async () => ({ status: name === 'a' ? 503 : 200, text: '{}' }),
      checkStatus: async () => ({ parameters: { chainId: 'theirs' } }) as unknown as NodeStatus,
    })),
    endsBy: 0,
    signal,
  })
  await commands.prepare(
    [{ image: 'tool', command: ['true'], timeoutMs: 1_000, env: {} } as unknown as UserCommand],
    signal,
  )
  expect(JSON.stringify(sent)).toContain('{"name":"TRELLIS_CHAIN_ID","value":"theirs"}')
})
