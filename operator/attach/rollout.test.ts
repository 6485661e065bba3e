import { expect, test } from 'vitest'
import { hasRolledOut } from './rollout.ts'

test.each([
  [4, { observedGeneration: 2, replicas: 4, updatedReplicas: 4 }, true],
  [4, { observedGeneration: 1, replicas: 4, updatedReplicas: 4 }, false],
  [4, { observedGeneration: 2, replicas: 4 }, false],
  [4, { observedGeneration: 2, replicas: 3, updatedReplicas: 3 }, false],
  [4, { observedGeneration: 2, replicas: 5, updatedReplicas: 4 }, false],
  [0, { observedGeneration: 2, desiredNumberScheduled: 3, updatedNumberScheduled: 2 }, false],
  [0, { observedGeneration: 2, desiredNumberScheduled: 3, updatedNumberScheduled: 3 }, true],
])('a controller of generation 2 with %d replicas and the status %j has rolled out: %s', (replicas, status, is) => {
  expect(hasRolledOut({ metadata: { name: 'a', generation: 2 }, spec: { replicas }, status })).toBe(is)
})
