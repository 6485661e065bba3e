// What a real kubelet and scheduler report is named by a condition of the Testnet, with the object and the fix. Once it is fixed,
// the testnet starts. test/operator/causes.api.test.ts has the other causes.
// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { installed } from '../chart.ts'
import { miners, type RunningTestnet, TestNamespace } from '../testnets.ts'
import { given, notInstallable } from '../under-test.ts'

const NAMED_MS = 30_000

interface Cause {
  readonly name: string
  readonly reason: string
  /** Of the testnet's spec. */
  readonly spec?: object
  readonly nodes?: number
  /** What the condition's message says, besides. */
  readonly says: readonly (string | RegExp)[]
  readonly fix: (testnet: RunningTestnet) => Promise<void>
}

// The other cases have the other stacks.
const network = { stack: 'casper', topology: { shape: 'full' } }
const absent = 'localhost/trellis-node:absent'

async function remove(testnet: RunningTestnet): Promise<void> {
  await testnet.delete()
  await testnet.until('it is gone', 60_000, async () => (await testnet.pods()).length === 0)
}

/** Returns the case of a client that runs this script, and whose `status` is not in its image. */
function ofClient(name: string, reason: string, script: string, says: string): Cause {
  const exec = {
    command: ['/usr/local/bin/node', '--eval', script, '{host}', '{port.p2p}', '{peers}'],
    status: ['jq-missing'],
  }
  const spec = {
    image: given.nodeImage,
    network: {},
    chain: { protocol: 'exec' },
    groups: [miners(1, { client: { exec } })],
  }
  return { name, reason, spec, says: [says], fix: remove }
}

const causes: readonly Cause[] = [
  {
    name: 'image',
    reason: 'ImagePull',
    // All of them: the StatefulSet's controller would fix one after the other.
    nodes: 2,
    spec: { image: absent },
    says: [absent, /ill-miner-\d/],
    fix: testnet => testnet.change({ image: given.nodeImage }),
  },
  {
    name: 'crash',
    reason: 'CrashLoop',
    // A program that does not take a node's configuration.
    spec: { image: given.operatorImage },
    // What it said last, before it ended.
    says: ['ill-miner-0', 'cannot run'],
    fix: testnet => testnet.change({ image: given.nodeImage }),
  },
  ofClient('adapter', 'WrongAdapter', 'setInterval(Boolean, 1000)', 'jq-missing'),
  ofClient('client', 'CrashLoop', 'console.error("no genesis"); process.exit(2)', 'no genesis'),
  {
    name: 'scheduling',
    reason: 'Unschedulable',
    spec: { defaults: { resources: { requests: { cpu: '500' } } } },
    says: ['ill-miner-0', /cpu/i],
    fix: testnet => testnet.change({ defaults: { resources: { requests: { cpu: '10m' } } } }),
  },
  {
    name: 'volume',
    reason: 'VolumeNotBound',
    spec: { defaults: { storage: { size: '16Mi', className: 'nobody-has-this' } } },
    says: ['data-ill-miner-0', 'nobody-has-this'],
    // Storage cannot be changed: another testnet takes its place.
    fix: remove,
  },
]

describe.skipIf(notInstallable)('a cause is named', () => {
  const spaces: TestNamespace[] = []
  beforeAll(() => installed())
  afterAll(() => Promise.all(spaces.map(space => space.remove())))

  test.concurrent.each(causes)('$name: $reason', async ({ name, reason, spec, nodes = 1, says, fix }) => {
    const space = await TestNamespace.create(`cause-${name}`)
    spaces.push(space)
    const testnet = await space.testnet('ill', [miners(nodes)], { network, ...spec })
    await testnet.untilCondition('Provisioned', 'False', NAMED_MS, reason)
    const { message } = await testnet.untilCondition('Ready', 'False', NAMED_MS, reason)
    for (const part of says) expect(message).toMatch(part)
    await fix(testnet)
    if (fix !== remove) await testnet.untilReady(90_000)
  })
})
