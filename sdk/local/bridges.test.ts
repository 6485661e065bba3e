import { expect, test } from 'vitest'
import { bridgeOutput } from '../../clients/checks/bridge-output.ts'
import { bridgeCommandsHere } from './bridges.ts'

test('the abridged error of a command has no part of a key', async () => {
  const words = ['sh', '-c', 'for i in 1 2 3 4 5 6 7 8; do printenv TRELLIS_PRIVATE_KEY; done | xargs; false']
  const sending = bridgeOutput(
    bridgeCommandsHere('testnets.yaml'),
    words,
    { TRELLIS_PRIVATE_KEY: '7a3f'.repeat(16) },
    AbortSignal.timeout(20_000),
  )
  await expect(sending).rejects.toThrow(/ended with exit code 1: (?!.*7a3f)/)
})
