import { expect, test } from 'vitest'
import { bridgesOf } from '../../api/several-testnets.ts'
import { readExperiment, readTestnet } from '../documents.ts'
import { openRoutes } from './bridges.ts'

test('the abridged error of a command has no part of a key', async () => {
  const file = 'examples/rollup/testnets.yaml'
  const testnet = readTestnet(file, undefined)
  bridgesOf(testnet)[0]!.send!.command = [
    'sh',
    '-c',
    'for i in 1 2 3 4 5 6 7 8; do printenv TRELLIS_PRIVATE_KEY; done | xargs; false',
  ]
  const [watched] = await openRoutes(readExperiment('examples/rollup/reorg.yaml').value, testnet, file)
  const source = { TRELLIS_PRIVATE_KEY: '7a3f'.repeat(16) }
  const sending = watched!.route.send(
    { amount: 1, isUrgent: false },
    { source, destination: {}, blockIntervalMs: 1_000, signal: AbortSignal.timeout(20_000) },
  )
  await expect(sending).rejects.toThrow(/ended with exit code 1: (?!.*7a3f)/)
})
