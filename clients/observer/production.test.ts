import { expect, onTestFinished, test } from 'vitest'
import { ContractError } from './contract-error.ts'
import { Production } from './production.ts'

/** Runs the production for a client whose chain is a counter. */
function start(produce: (height: number) => string, mayProduce = (_: number) => true) {
  const client = { height: 0, polls: 0, warnings: [] as unknown[] }
  const production = new Production({
    api: {
      head: async () => ({ height: client.height, version: String(client.polls++) }),
      async produce({ height }) {
        const hash = produce(height)
        client.height = height
        return hash
      },
    },
    schedule: { producer: 'a', everyMs: 1, isRegular: true },
    mayProduce,
    onBlock: () => {},
    log: { warn: (_, fields) => void client.warnings.push(fields) },
  })
  const stopped = new AbortController()
  void production.run(stopped.signal)
  onTestFinished(() => stopped.abort())
  return { client, production }
}

test('stops at the height that a fault allows, and knows its own blocks in any notation', async () => {
  const { client, production } = start(
    height => `0xA${height}`,
    height => height <= 3,
  )
  await expect.poll(() => client.polls).toBeGreaterThan(10)
  expect(client.height).toBe(3)
  expect([production.madeAt('a3'), production.madeAt('a4')]).toEqual([expect.any(Number), undefined])
})

test('reports a problem while the client keeps refusing its first block', async () => {
  let isBroken = true
  const { client, production } = start(height => {
    if (isBroken) throw new ContractError('exec.produce: no such address')
    return `b${height}`
  })
  await expect.poll(() => production.problem, { timeout: 30_000 }).toBe('exec.produce: no such address')
  expect(client.warnings).toHaveLength(1)
  isBroken = false
  await expect.poll(() => production.problem, { timeout: 30_000 }).toBeUndefined()
})

test('reports a problem while the calls keep failing after its first block', async () => {
  let isBroken = true
  const { production } = start(height => {
    if (isBroken && height > 1) throw new Error('not ready')
    return `b${height}`
  })
  await expect.poll(() => production.problem, { timeout: 30_000 }).toBe('no block produced: not ready')
  isBroken = false
  await expect.poll(() => production.problem, { timeout: 30_000 }).toBeUndefined()
})
