import { expect, test } from 'vitest'
import { remainingText } from './remaining.ts'

test.each([
  [0, /^its custom resource definitions stay: `kubectl --context my-kind delete crd testnets.trellis.dev /],
  [1, /^1 testnet keeps running: `kubectl /],
  [3, /^3 testnets keep running: .* deletes all testnets and experiments with their data$/],
])('with %i testnets', (count, text) => expect(remainingText(count, 'my-kind')).toMatch(text))
