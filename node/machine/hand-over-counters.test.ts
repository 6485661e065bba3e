import { expect, test, vi } from 'vitest'
import { MachineLeases } from './leases.ts'
import { type Machine, type MachineLease, noCounters } from './machine.ts'

test('the next process reports the counters of a disk fault that expired just before the exit', async () => {
  let failedCalls = 0
  let atExit = (): readonly MachineLease[] => []
  const machine: Machine = {
    unsupported: async () => ({}),
    apply: async () => {},
    counters: async () => ({ ...noCounters, failedCalls }),
    handOver: next => {
      const left = atExit()
      atExit = next
      return left
    },
  }
  const listener = { onChange: vi.fn(), onError: vi.fn() }
  const [first, second] = [new MachineLeases(machine, listener), new MachineLeases(machine, listener)]
  await first.start()
  await first.put({ id: 'full', kind: 'disk', full: true, errors: 0, delayMs: 0, endsAt: Date.now() + 200 })
  failedCalls = 3
  await vi.waitFor(() => expect(listener.onChange).toHaveBeenCalledWith('full', 'ended', []), 30_000)
  await first.end('full')
  await second.start()
  expect(await second.end('full')).toMatchObject({ failedCalls: 3 })
})
