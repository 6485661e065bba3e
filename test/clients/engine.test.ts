// The execution port on one real geth, launched as in a testnet but without a node.
// @module-tag full

import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { z } from 'zod'
import { testnetKind } from '../../api/check/testnet.ts'
import type { ExecutionConfig } from '../../api/configs/execution-config.ts'
import { parseDocuments } from '../../api/parsing/parse.ts'
import type { SentTransaction } from '../../api/workload/wallet.ts'
import { executionApi } from '../../clients/ethereum/execution/api.ts'
import { ExecutionEngine } from '../../clients/ethereum/execution/engine.ts'
import { PatientRpc } from '../../clients/ethereum/execution/patient-rpc.ts'
import { decodePayload, encodePayload } from '../../clients/ethereum/execution/payload.ts'
import { EthereumRpc, ethereumNumber } from '../../clients/ethereum/rpc.ts'
import { NodeObserver } from '../../clients/observer/node-observer.ts'
import { ClientProcess } from '../../clients/sidecar/client-process.ts'
import { planAddresses } from '../../local/start/addresses.ts'
import type { Payload, PayloadOrGenesis } from '../../node/execution/port.ts'
import { thisProcess } from '../../runtime/node-process.ts'
import { Log } from '../../runtime/observe/log.ts'
import { programsOf } from '../../sdk/local/programs.ts'
import { executionConfigs } from '../../testnet/configs/execution-config.ts'
import { clientPorts } from '../../testnet/configs/sidecar-config.ts'
import { expand } from '../../testnet/expand.ts'
import { until } from '../cluster/until.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { EMPTY_BLOB_HASH, sendBlobAndWithdrawal, sendEthereumTransaction } from './geth.ts'
import { clientYaml, hasClient } from './testnet.ts'

const wait = { withinMs: 60_000 }

describe.skipIf(!(await hasClient('geth')))('the engine of geth', () => {
  const stopped = new AbortController()
  const refusals: string[] = []
  let folder: ReturnType<typeof temporaryRoot>
  let node: ExecutionConfig
  let geth: ClientProcess
  let rpc: PatientRpc
  let engine: ExecutionEngine
  let head: PayloadOrGenesis = 'genesis'

  const chain: Payload[] = []
  let restarts = 0
  let onCrash: (() => void) | undefined
  const newEngine = () =>
    new ExecutionEngine(
      rpc,
      reason => refusals.push(reason),
      async () => {
        // Its head must be its newest block, or the one before if the crash took the last fork choice.
        const stored = await Promise.all(chain.map(payload => engine.has(payload)))
        const height = await rpc.ask(ethereumNumber, 'eth_blockNumber')
        expect([height, height + 1]).toContain(stored.lastIndexOf(true) + 1)
        await geth.restart(() => restarts++)
      },
    )

  beforeAll(async () => {
    folder = temporaryRoot()
    const yaml = clientYaml('geth', 'engine', '    - { name: only, role: miner }')
    const testnet = parseDocuments(yaml, 'engine.yaml', [testnetKind])[0]!.value
    const expanded = expand(testnet)
    node = executionConfigs(expanded, {
      addresses: await planAddresses(['only-0'], folder.root, new Set(), { portsOf: clientPorts(expanded) }),
      dataDirOf: () => folder.root,
      commandOf: programsOf(testnet, 'engine.yaml', process.env).clientCommand,
    })[0]!
    const config = { client: node.client, dataDir: node.clientDir }
    geth = new ClientProcess({
      node: { ...thisProcess, writeOutput: () => {} },
      config,
      onEnd: ({ reason }) => (onCrash ? onCrash() : stopped.abort(new Error(reason))),
    })
    await geth.start()
    rpc = new PatientRpc(new EthereumRpc(config), stopped.signal, reason => expect.fail(reason))
    engine = newEngine()
    await choose('genesis')
  })
  afterAll(async () => {
    stopped.abort()
    await geth.stop()
    folder.remove()
  })

  function newObserver(): NodeObserver {
    const observer = new NodeObserver({
      config: { ...node, peerId: '', genesisHash: '' },
      log: new Log({ write() {} }),
      createApi: parts => executionApi(parts, rpc, engine),
    })
    onTestFinished(() => observer.stop())
    return observer
  }

  const build = async (producer = '1', maxBytes = 1_000_000): Promise<Payload> =>
    (await engine.build({ parent: head, producer: producer.repeat(64), timestamp: 0, maxBytes }))!

  async function choose(payload: PayloadOrGenesis, by = engine): Promise<void> {
    await by.choose({ head: payload, justified: 'genesis', finalized: 'genesis' })
    head = payload
  }

  async function append(payload: Payload): Promise<void> {
    expect(await engine.execute(payload, head)).toBeUndefined()
    chain.push(payload)
    await choose(payload)
  }

  const untilPending = (count: number) =>
    until(`${count} transactions are pending`, { ...wait, everyMs: 5 }, async () => {
      const { pending } = await rpc.ask(z.object({ pending: ethereumNumber }), 'txpool_status')
      return pending === count
    })

  test('leaves transactions for the next payload when they exceed the bytes of a block', async () => {
    const sent = await Promise.all([0, 1, 2, 3].map(account => sendEthereumTransaction(node, account, 0, 10_000)))
    await untilPending(4)
    const first = await build('1', 50_000)
    await append(first)
    const second = await build()
    await append(second)
    expect(engine.transactionIds(first)).toHaveLength(2)
    expect([first, second].flatMap(engine.transactionIds).sort()).toEqual(sent.sort())
  })

  test('a payload carries the hashes of its blobs, and the requests of its block', async () => {
    const [blobs, withdrawal] = await sendBlobAndWithdrawal(node)
    const payload = await until('both are in a payload', wait, async () => {
      const built = await build()
      return engine.transactionIds(built).length === 2 && built
    })
    expect(engine.transactionIds(payload).sort()).toEqual([blobs, withdrawal].sort())
    expect(decodePayload(payload)).toMatchObject({
      blobHashes: [EMPTY_BLOB_HASH],
      executionRequests: [expect.any(String)],
    })
    expect(engine.transactionIds(await build('1', payload.length - 1))).not.toContain(blobs)
    await append(payload)
  })

  test('a wallet reads the results of a block beside the main chain, and a rival is refused', async () => {
    const wallet = newObserver().wallet()
    const orders = [0, 1].map(serial => ({ serial, account: 0, cursor: '0' }))
    const [call, rival] = (await wallet.send({ run: 'a', payloadBytes: 0, orders })) as SentTransaction[]
    const { id, spends, events } = call!
    expect([call, rival]).toMatchObject([
      { outcome: 'ok', events: [expect.any(String)] },
      { outcome: 'failed', spends },
    ])
    const payload = await until('a block has it', wait, async () => {
      const built = await build('1')
      return engine.transactionIds(built).length > 0 && built
    })
    expect(await engine.execute(payload, head)).toBeUndefined()
    const { blockHash: hash, blockNumber } = decodePayload(payload)!
    const results = await wallet.results({ hash, height: Number(blockNumber) })
    expect(results).toMatchObject({ transactions: [{ id, spends, events }] })
    expect(results!.transactions[0]).not.toHaveProperty('contradiction')
    await append(payload)
  })

  test('a wallet notices that geth has no room for transactions that it accepts', async () => {
    const wallet = newObserver().wallet()
    let serial = 0
    // Behind a gap, geth keeps 64 of an account.
    const sendSome = () => {
      const orders = Array.from({ length: 8 }, () => ({ serial: ++serial, account: 1, cursor: String(serial) }))
      return wallet.send({ run: 'a', payloadBytes: 0, orders })
    }
    await expect
      .poll(sendSome, { timeout: wait.withinMs, interval: 400 })
      .toContainEqual(expect.objectContaining({ outcome: 'ok', isPoolFull: true }))
    expect(serial).toBeGreaterThan(64)
  })

  test('reports a payload with a wrong hash or on another parent', async () => {
    const good = await build()
    const changed = encodePayload({ ...decodePayload(good)!, blockHash: `0x${'1'.repeat(64)}` })
    expect(await engine.execute(changed, head)).toContain('blockhash mismatch')
    expect(await engine.execute(good, 'genesis')).toContain('its parent is not the genesis block')
    expect(await engine.has(good)).toBe(false)
    expect(refusals.splice(0)).toHaveLength(2)
  })

  test('reports the errors that geth answers with, and goes on', async () => {
    const own = await build()
    const other = await build('2')
    const onUnknownParent = { parent: other, producer: '1'.repeat(64), timestamp: 0, maxBytes: 1_000_000 }
    expect(await engine.build(onUnknownParent)).toBeUndefined()
    expect(engine.failure).toContain('answers testing_buildBlockV1 with an error: ')
    await append(own)
    await engine.choose({ head, justified: other, finalized: other })
    expect(refusals.splice(0)).toEqual([expect.stringContaining('answers engine_forkchoiceUpdatedV3 with an error: ')])
    await append(await build())
    expect(engine.failure).toBeUndefined()
  })

  test('goes on after a crash that leaves geth only the state of its genesis, and needs no restart after the next', async () => {
    for (const crash of [1, 2]) {
      // A kill loses the last writes, and geth must keep some blocks.
      for (const _ of Array(40)) await append(await build())
      const ended = Promise.withResolvers<void>()
      onCrash = ended.resolve
      process.kill(geth.pids[0]!, 'SIGKILL')
      await ended.promise
      onCrash = undefined
      await geth.start()
      engine = newEngine()
      // As the node does, for the blocks that geth has lost.
      for (const [index, payload] of chain.entries())
        if (!(await engine.has(payload))) await engine.execute(payload, chain[index - 1] ?? 'genesis')
      await choose(head)
      await append(await build())
      expect({ crash, restarts, refusals }).toEqual({ crash, restarts: 1, refusals: [] })
    }
  })

  test('follows two branches that are longer than the 128 states that geth keeps', async () => {
    const fork = head
    const grow = async (producer: string): Promise<Payload[]> => {
      const branch: Payload[] = []
      // Since EIP-2935 each block has a new state.
      for (const _ of Array(140)) {
        branch.push(await build(producer))
        await append(branch.at(-1)!)
      }
      return branch
    }
    const other = await build('2')
    const first = await grow('1')
    expect(await engine.execute(other, fork)).toBeUndefined()
    await choose(other)
    const second = await grow('2')
    const next = await build('2')
    await choose(first.at(-1)!)
    expect(await engine.execute(next, second.at(-1)!)).toBeUndefined()
    await choose(first.at(-1)!)
    await append(await build())
    expect(await rpc.ask(z.string(), 'eth_blockNumber')).toBe(decodePayload(head as Payload)!.blockNumber)
    expect(refusals).toEqual([])
  })

  test('is reported while it shows a head that the node did not choose', async () => {
    const observer = newObserver()
    await observer.start()
    await until('it has answered', wait, () => observer.view.ready())
    expect(engine.failure).toBeUndefined()
    expect(observer.view.status().state?.height).toBe(Number(decodePayload(head as Payload)!.blockNumber))
    const own = head
    const other = await build()
    const stranger = newEngine()
    await stranger.execute(other, own)
    await choose(other, stranger)
    await until('it is reported', wait, () => engine.failure?.includes('as `latest` instead of'))
    await choose(own, stranger)
    await until('it is healthy', wait, () => engine.failure === undefined)
  })
})
