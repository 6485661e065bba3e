// Blobs on two real geths, launched as in a testnet and driven through the Engine API, but without their nodes.
// @module-tag full

import { join } from 'node:path'
import { parseGwei } from 'viem'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { z } from 'zod'
import { testnetKind } from '../../api/check/testnet.ts'
import type { ExecutionConfig } from '../../api/configs/execution-config.ts'
import { parseDocuments } from '../../api/parsing/parse.ts'
import { ExecutionEngine } from '../../clients/ethereum/execution/engine.ts'
import { PatientRpc } from '../../clients/ethereum/execution/patient-rpc.ts'
import { decodePayload } from '../../clients/ethereum/execution/payload.ts'
import { versionedHashOf } from '../../clients/ethereum/generator/blobs.ts'
import { signEthereumTransaction } from '../../clients/ethereum/generator/signing.ts'
import { CHAIN_ID, developerAccounts } from '../../clients/ethereum/preset/ethereum.ts'
import { EthereumRpc, ethereumNumber } from '../../clients/ethereum/rpc.ts'
import { ClientProcess } from '../../clients/sidecar/client-process.ts'
import { planAddresses } from '../../local/start/addresses.ts'
import type { PayloadOrGenesis } from '../../node/execution/port.ts'
import { thisProcess } from '../../runtime/node-process.ts'
import { programsOf } from '../../sdk/local/programs.ts'
import { executionConfigs } from '../../testnet/configs/execution-config.ts'
import { clientPorts } from '../../testnet/configs/sidecar-config.ts'
import { expand } from '../../testnet/expand.ts'
import { until } from '../cluster/until.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { untilBlobsCanBeChecked } from './geth.ts'
import { clientYaml, hasClient } from './testnet.ts'

const wait = { withinMs: 60_000, everyMs: 250 }
const GAS_PER_BLOB = 131_072
/** Without the relays of their nodes, the test has to connect them. */
const groups = `    - { name: geth, role: miner, count: 2, client: { args: [--http.api, 'eth,net,testing,admin'] } }`

describe.skipIf(!(await hasClient('geth')))('two geths', { timeout: 600_000 }, () => {
  const stopped = new AbortController()
  const folder = temporaryRoot()
  const processes: ClientProcess[] = []
  let left: Awaited<ReturnType<typeof start>>
  let right: typeof left
  let head: PayloadOrGenesis = 'genesis'

  async function start(node: ExecutionConfig | undefined) {
    if (!node) throw new Error('the testnet has too few nodes')
    const config = { client: node.client, dataDir: node.clientDir }
    const onEnd = ({ reason }: { reason: string }) => stopped.abort(new Error(reason))
    const geth = new ClientProcess({ node: { ...thisProcess, writeOutput: () => {} }, config, onEnd })
    processes.push(geth)
    await geth.start()
    const rpc = new PatientRpc(new EthereumRpc(config), stopped.signal, reason => expect.fail(reason))
    const engine = new ExecutionEngine(rpc, expect.fail, () => expect.fail('it needs a restart'))
    await engine.choose({ head, justified: 'genesis', finalized: 'genesis' })
    await untilBlobsCanBeChecked(node)
    return { rpc, engine }
  }

  beforeAll(async () => {
    const yaml = clientYaml('geth', 'blobs', groups)
    const [testnet = expect.fail('no testnet')] = parseDocuments(yaml, 'blobs.yaml', [testnetKind]).map(it => it.value)
    const expanded = expand(testnet)
    const [first, second] = executionConfigs(expanded, {
      addresses: await planAddresses(['geth-0', 'geth-1'], folder.root, new Set(), { portsOf: clientPorts(expanded) }),
      dataDirOf: node => join(folder.root, node),
      commandOf: programsOf(testnet, 'blobs.yaml', process.env).clientCommand,
    })
    left = await start(first)
    right = await start(second)
    const { enode, listenAddr } = await right.rpc.ask(
      z.object({ enode: z.string(), listenAddr: z.string() }),
      'admin_nodeInfo',
    )
    await left.rpc.ask(z.unknown(), 'admin_addPeer', enode.replace(/@.*/, `@${listenAddr}`))
    await until('they are peers', wait, async () => (await left.rpc.ask(ethereumNumber, 'net_peerCount')) === 1)
  }, 600_000)
  afterAll(async () => {
    stopped.abort()
    await Promise.all(processes.map(geth => geth.stop()))
    folder.remove()
  })

  test('each builds a block with the blobs that the other was sent, and both execute it', async () => {
    const [account = expect.fail('no account')] = developerAccounts()
    const price = parseGwei('10')
    const turns = [
      { receiver: left, producer: right, blobs: [7, 1_000_000] },
      { receiver: right, producer: left, blobs: [8] },
    ]
    for (const [nonce, { receiver, producer, blobs }] of turns.entries()) {
      const { id, raw } = signEthereumTransaction(
        {
          envelope: 'blob',
          chainId: BigInt(CHAIN_ID),
          nonce: BigInt(nonce),
          to: account.address,
          value: 0n,
          data: '0x',
          gasLimit: 21_000n,
          prices: { most: price, tip: price, mostForBlobs: price },
          blobs,
          sidecarVersion: 1,
        },
        account,
      )
      await receiver.rpc.attempt(z.string(), 'eth_sendRawTransaction', raw)
      const payload = await until('the other geth has built a block with it', wait, async () => {
        const built = await producer.engine.build({
          parent: head,
          producer: '1'.repeat(64),
          timestamp: 0,
          maxBytes: 2 ** 20,
        })
        return built && producer.engine.transactionIds(built).includes(id.slice(2)) && built
      })
      expect(decodePayload(payload)?.blobHashes).toEqual(blobs.map(versionedHashOf))
      for (const { engine, rpc } of [left, right]) {
        expect(await engine.execute(payload, head)).toBeUndefined()
        await engine.choose({ head: payload, justified: 'genesis', finalized: 'genesis' })
        const receipt = z.object({ status: ethereumNumber, blobGasUsed: ethereumNumber })
        const expected = { status: 1, blobGasUsed: blobs.length * GAS_PER_BLOB }
        expect(await rpc.ask(receipt, 'eth_getTransactionReceipt', id)).toEqual(expected)
      }
      head = payload
    }
  })
})
