import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { type NodeAction, noProcess } from '../../api/control/node-action.ts'
import { type HoldMoves, NodeHold } from './hold.ts'

beforeEach(() => void vi.useFakeTimers({ now: 0 }))
afterEach(() => void vi.useRealTimers())

/** Returns a hold with the list of its moves, each with the state in which it found the node. */
function notedHold(changes: Partial<HoldMoves> = {}) {
  const moves: string[] = []
  const note = async (move: string) => {
    moves.push(move)
    return noProcess
  }
  const hold = new NodeHold({
    end: (action, { was }) => note(`${action} ${was}`),
    freeze: ({ was }) => note(`freeze ${was}`),
    start: was => note(`start ${was}`),
    thaw: was => note(`thaw ${was}`),
    ...changes,
  })
  return { hold, moves }
}

const fail = () => Promise.reject(new Error('no answer'))

test.each<[NodeAction[], string]>([
  [['kill'], 'kill free, start down'],
  [['pause'], 'freeze free, thaw frozen'],
  [['pause', 'kill'], 'freeze free, kill frozen, start down'],
  [['halt', 'pause', 'resume'], 'halt free, start down'],
  [['pause', 'revive'], 'freeze free, thaw frozen'],
  [['pause', 'restart'], 'freeze free, restart frozen, start down'],
  [['kill', 'revive', 'revive'], 'kill free, start down, start free'],
])('after %j and their time, the moves were: %s', async (actions, expected) => {
  const { hold, moves } = notedHold()
  await Promise.all(actions.map(action => hold.act(action, { until: 1_000 })))
  await vi.advanceTimersByTimeAsync(1_000)
  expect(moves.join(', ')).toBe(expected)
  expect(await hold.release()).toBe(false)
})

test('keeps a node down until a later end that has waited behind a slow shutdown', async () => {
  const { hold, moves } = notedHold({ end: () => new Promise(resolve => setTimeout(resolve, 2_000, noProcess)) })
  void hold.act('halt', { until: 1_000 })
  void hold.act('kill', { until: 9_000 })
  await vi.advanceTimersByTimeAsync(8_999)
  expect(moves).toEqual([])
  await vi.advanceTimersByTimeAsync(1)
  expect(moves).toEqual(['start down'])
})

test.each([
  ['starts a node whose kill may have taken effect', { end: fail }, ['start down']],
  ['leaves a node alone that its site has not admitted', { admit: fail }, []],
])('%s', async (_, changes, expected) => {
  const { hold, moves } = notedHold(changes)
  await expect(hold.act('kill', { until: 1_000 })).rejects.toThrow('no answer')
  await vi.advanceTimersByTimeAsync(1_000)
  expect(moves).toEqual(expected)
})

test('tries again to continue a node', async () => {
  const thaw = vi.fn().mockImplementationOnce(fail)
  const { hold } = notedHold({ thaw })
  await hold.act('pause')
  await expect(hold.act('resume')).rejects.toThrow('no answer')
  await vi.advanceTimersByTimeAsync(5_000)
  expect(thaw).toHaveBeenCalledTimes(2)
})
