import { expect, test } from 'vitest'
import { SetChanges } from './set-changes.ts'

/** Each row has the first height of the client's set when each of the blocks 1 to 4 was read. */
test.each<[string, (number | undefined)[], number[], number[]]>([
  ['the first set', [undefined, 2, 2, 2], [], []],
  ['a change', [1, 1, 3, 3], [], [3]],
  ['a change above the blocks that are read first', [1, 4, 4, 4], [], [4]],
  ['a change in each block', [1, 2, 3, 3], [], [2, 3]],
  ['a change that the block before has announced', [1, 1, 3, 3], [2], [2]],
])('marks the blocks of %s', (_, fromHeights, announcing, marked) => {
  const changes = new SetChanges()
  const blocks = fromHeights.map((fromHeight, below) => {
    const height = below + 1
    const block = { height, ...(announcing.includes(height) && { changesValidators: true as const }) }
    return changes.mark(block, fromHeight === undefined ? undefined : { fromHeight, members: [] })
  })
  expect(blocks.flatMap(({ height, changesValidators }) => (changesValidators ? height : []))).toEqual(marked)
})
