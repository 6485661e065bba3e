// The HTTP API of a node. README.md lists its requests.
import { createServer, type Server } from 'node:http'
import { text } from 'node:stream/consumers'
import { hashOf } from '../chain/block.ts'
import { epochOf } from './calendar.ts'
import { decodeCommand, encodeCommand, refusalOf } from './commands.ts'
import type { LifeNode, Release } from './node.ts'
import type { LifeBlock } from './state.ts'

const LISTED_BLOCKS = 100
const VERSIONS: Readonly<Record<Release, string>> = { previous: '1.0.0', next: '1.1.0' }

type Answer = readonly [status: number, body: unknown]

export type Head = ReturnType<typeof headOf>

function headOf(node: LifeNode) {
  const { head, ledger } = node
  return {
    height: head.height,
    hash: head.hash,
    stateRoot: ledger.root,
    epoch: epochOf(node.height),
    validators: ledger.state.validators,
    nextValidators: ledger.state.candidates,
    unbonding: ledger.state.unbonding,
    key: node.name,
    version: VERSIONS[node.release],
    protocol: ledger.protocolAt(head.height),
    consensus: { round: node.round, step: node.step },
    now: Date.now(),
  }
}

function listBlocks(node: LifeNode, query: URLSearchParams): LifeBlock[] {
  const from = Math.max(1, Number(query.get('from')))
  const to = Math.min(from + LISTED_BLOCKS - 1, Number(query.get('to') ?? Number.POSITIVE_INFINITY))
  return node.chain.slice(from, to + 1)
}

function submit(node: LifeNode, id: string): Answer {
  node.admit([id])
  node.announce()
  return [200, { id }]
}

function submitCommand(node: LifeNode, kind: string, query: URLSearchParams): Answer {
  const command = decodeCommand([kind, query.get('key') ?? node.name, query.get('amount') ?? 0].join(':'))
  if (!command) return [404, { error: `there is no command "${kind}"` }]
  const error = refusalOf(node.ledger.state, command)
  return error === undefined ? submit(node, encodeCommand(command)) : [409, { error }]
}

function answer(node: LifeNode, method: string, url: URL, body: string): Answer {
  const [, resource, argument = ''] = url.pathname.split('/')
  switch (`${method} ${resource}`) {
    case 'GET head':
      return [200, headOf(node)]
    case 'GET key':
      return [200, { key: node.name }]
    case 'GET blocks':
      return [200, listBlocks(node, url.searchParams)]
    case 'GET epochs': {
      const validators = node.ledger.state.pastSets[Number(argument)]
      return validators ? [200, { validators }] : [404, { error: `epoch ${argument} has not ended, or is pruned` }]
    }
    case 'POST transactions':
      return submit(node, hashOf(body))
    case 'POST commands':
      return submitCommand(node, argument, url.searchParams)
    default:
      return [404, { error: `there is no request ${method} ${url.pathname}` }]
  }
}

export function createApi(node: LifeNode): Server {
  return createServer(async (request, response) => {
    const body = await text(request).catch(() => undefined)
    if (body === undefined) return
    const url = new URL(request.url ?? '/', 'http://node')
    const [status, result] = answer(node, request.method ?? 'GET', url, body)
    response.writeHead(status, { 'content-type': 'application/json' })
    response.end(JSON.stringify(result))
  })
}
