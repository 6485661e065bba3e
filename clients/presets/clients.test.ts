import { describe, expect, test } from 'vitest'
import { clientNames } from '../../api/testnet/protocols.ts'
import { cometbft } from '../cometbft/preset/cometbft.ts'
import { clients, releaseOf } from '../families/presets.ts'
import type { ClientNode } from './client.ts'

const key = (digit: string) => ({ seed: digit.repeat(64), publicKey: digit.repeat(64) })
const node = (
  name: string,
  isValidator: boolean,
): ClientNode<'engine' | 'metrics' | 'grpc' | 'rest' | 'websocket' | 'evm-rpc' | 'evm-websocket'> => ({
  name,
  password: 'a-password',
  home: `/data/${name}`,
  chain: {
    loadKeys: [],
    id: 'net',
    genesisTime: Date.UTC(2026, 0, 1),
    blockIntervalMs: 1_000,
    maxBlockBytes: 1_048_576,
    validators: [{ name: 'a', publicKey: '1'.repeat(64), weight: 100 }],
  },
  keys: { network: key('2'), ...(isValidator && { validator: key('1') }) },
  listen: {
    host: '127.0.0.2',
    p2p: 1,
    api: 2,
    engine: 3,
    metrics: 4,
    grpc: 5,
    rest: 6,
    websocket: 7,
    'evm-rpc': 8,
    'evm-websocket': 9,
  },
  peers: [{ name: 'c', peerId: 'far', host: '127.0.0.3', port: 3 }],
})

describe.each(clientNames)('%s', name => {
  const client = clients[name]
  const validator = client.launch(node('a', true))
  const full = client.launch(node('b', false))

  test('all nodes of a testnet have the same genesis', () => {
    const identity = ({ files, genesis }: typeof full) => files[genesis] ?? genesis
    expect(identity(validator)).toEqual(identity(full))
  })

  test('keeps everything in its folder, and dials the given peers', () => {
    expect(validator.args.join(' ')).toContain('/data/a')
    expect(JSON.stringify(validator)).toContain('127.0.0.3:3')
  })

  test('a wipe keeps what a validator has signed', () => {
    expect(validator.keep ?? []).toEqual(expect.arrayContaining(Object.keys(validator.initial)))
  })
})

/** Made by `cometbft testnet` of v0.38.26. */
test.each([
  ['B2dHl/9Q9YUsRxPpGdoSIvUPDwHZlyJO9+lg8TA3Hx0=', '721487ac677cad1a7f46556c841a1abe09120db0'],
  ['oi2cjrT+UYz/H8svG6kRLcyw6klinA6GKWag7pLEGxc=', 'f34c8235ed09dadc5dcc00374ea95ba665d068b4'],
])('CometBFT names the key %s %s', (publicKey, id) => {
  expect(cometbft.peerId(Buffer.from(publicKey, 'base64').toString('hex'))).toBe(id)
})

test.each([
  ['v0.34.24', 'tendermint'],
  ['v0.34.27', 'cometbft'],
  ['v0.35.9', 'tendermint'],
  ['v0.37.0-rc4', 'cometbft'],
  ['v1.0.1', 'cometbft'],
])('the release %s is one of %s', (version, project) => {
  expect(releaseOf('cometbft', version).path).toContain(`github.com/${project}/`)
})
