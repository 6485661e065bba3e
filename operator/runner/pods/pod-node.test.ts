import { expect, test, vi } from 'vitest'
import { PodControl } from './pod-control.ts'
import { PodHistory } from './pod-history.ts'
import { CONTAINER_STARTS_WITHIN_MS, podNode } from './pod-node.ts'

test('another image with arguments halts the node for a bounded time, and the arguments last longer', async () => {
  const { signal } = new AbortController()
  const history = new PodHistory()
  const supervisors = new PodControl({ podOf: () => undefined, adminToken: '', stopsWithinMs: 0, history })
  const act = vi.spyOn(supervisors, 'act').mockResolvedValue({ pid: 1 })
  const endsBy = Date.now() + 24 * 3_600_000
  const node = podNode('all-0', {
    supervisors,
    history,
    deletePod: () => expect.unreachable(),
    imageChange: () => async () => {},
    commandWith: (_, { args = [] }) => ['chaind', ...args],
    imageIn: () => expect.unreachable(),
    endsBy,
    stop: AbortSignal.abort(),
    signal,
  })
  await node.act('restart', { build: { image: 'chain:2', args: ['--fast'] } })
  expect(act).toHaveBeenCalledExactlyOnceWith('all-0', 'halt', signal, {
    until: expect.toSatisfy((until: number) => until <= Date.now() + CONTAINER_STARTS_WITHIN_MS),
    inNextContainer: { build: { command: 'chaind', args: ['--fast'] }, until: endsBy },
  })
})
