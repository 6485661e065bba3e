import { expect, onTestFinished, test } from 'vitest'
import { Chain } from './chain/index.ts'
import { type ChainService, Network } from './network.ts'
import type { NodeContext } from './node-context.ts'
import type { Log, LogFields } from './observe/log.ts'
import { createMetrics } from './observe/metrics.ts'
import { ObjectTooLarge, RequestFailed, type Stack, type Topic } from './port/stack.ts'
import { testConfig } from './stacks/testing.ts'

/** A node without peers; `parts` are what the test needs of it. */
function networkOf(parts: {
  log?: Partial<Log>
  failed?: NodeContext['failed']
  createValidator?: object
  stack?: Partial<Stack>
}) {
  const config = { ...testConfig({ index: 1 }), roster: [] }
  const metrics = createMetrics({ testnet: 't', node: 'n', group: 'g' })
  onTestFinished(() => metrics.stop())
  const around = { config, metrics, log: parts.log, failed: parts.failed }
  const ledger = {
    chain: new Chain(config.genesis),
    capabilities: [],
    createValidator: () => parts.createValidator ?? {},
  }
  const stack = { id: 'self', start: async () => undefined, peers: () => [], ...parts.stack }
  return new Network(
    around as unknown as NodeContext,
    ledger as unknown as ChainService,
    stack as unknown as Stack,
    undefined,
  )
}

test('a defect of the node is logged and not passed to the stack: the message is ignored', async () => {
  const failures: string[] = []
  const fail = async () => {
    throw new Error('disk')
  }
  const network = networkOf({
    failed: (work, error) => failures.push(`${work}: ${(error as Error).message}`),
    createValidator: { onGossip: fail, onFetchedBlock: fail },
  })
  expect(await network.onGossip('vote', new Uint8Array(1), 'a')).toBe('ignore')
  expect(await network.onFetchedBlock(new Uint8Array(1), 'a')).toBe('ignore')
  expect(failures).toEqual(['gossip: disk', 'fetched block: disk'])
})

test('the reason of a failed dial is kept for the status', async () => {
  const connect = async () => {
    throw new RequestFailed('closed', 'connect ECONNREFUSED 10.0.0.7:4001')
  }
  const { peering } = networkOf({ stack: { connect } })
  onTestFinished(() => peering.stop())
  peering.discovered([{ id: 'b', addresses: ['/ip4/10.0.0.7/tcp/4001'] }], 'bootstrap')
  peering.start()
  await expect.poll(() => peering.dialFailure).toBe('connect ECONNREFUSED 10.0.0.7:4001')
})

test('a message that the stack refuses is logged as an error while it runs', async () => {
  const logged: string[] = []
  const note = (level: string) => (message: string, fields?: LogFields) =>
    void logged.push(`${level}: ${message}: ${fields?.error}`)
  const publish = async (topic: Topic, { length }: Uint8Array) => {
    throw new ObjectTooLarge(topic, length, 1)
  }
  const network = networkOf({ log: { error: note('error'), debug: note('debug') }, stack: { publish } })
  await network.publish('block', new Uint8Array(2))
  await network.start()
  await network.publish('block', new Uint8Array(2))
  network.peering.stop()
  network.syncer.stop()
  const reason = 'message not published: ObjectTooLarge: a block of 2 bytes was not published: peers take at most 1'
  expect(logged).toEqual([`debug: ${reason}`, `error: ${reason}`])
})
