import { expect, test } from 'vitest'
import { operatorMetrics } from '../../api/metrics/operator.ts'
import { registerMetrics } from '../../foundation/metrics/metrics-registry.ts'
import { Controller } from './controller.ts'
import { runtimeMetrics } from './metrics.ts'

test('a small key does not wait for many large ones', async () => {
  const stop = new AbortController()
  const release = Promise.withResolvers<void>()
  const begun: string[] = []
  const controller = new Controller({
    name: 'test',
    metrics: runtimeMetrics(registerMetrics(operatorMetrics)),
    concurrency: 3,
    isSmall: key => key.startsWith('small'),
    reconcile: async key => {
      begun.push(key)
      if (key.startsWith('large')) await release.promise
      return {}
    },
  })
  for (let index = 0; index < 5; index++) controller.add(`large-${index}`)
  const ended = controller.run(stop.signal)
  controller.add('small-0')
  await expect.poll(() => begun).toEqual(['large-0', 'large-1', 'small-0'])
  release.resolve()
  await expect.poll(() => begun.length).toBe(6)
  stop.abort()
  await ended
})
