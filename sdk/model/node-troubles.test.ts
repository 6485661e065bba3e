import { expect, test } from 'vitest'
import { nodeTroubles } from './node-troubles.ts'

const full = (name: string) => ({ name, state: 'unable', reason: `the disk of /net/${name}/data is full` })

test('a reason that several nodes share is given once', () => {
  expect(nodeTroubles('net', [full('a-0'), full('a-1'), { name: 'b-0', state: 'ready' }, full('a-2')])).toEqual([
    'a-0, a-1, a-2 cannot run: the disk of /net/NODE/data is full; `trellis restart net NODE` starts it again',
  ])
})

test('a single node is named in the reason and in the command', () => {
  expect(nodeTroubles('net', [full('a-0')])).toEqual([
    'a-0 cannot run: the disk of /net/a-0/data is full; `trellis restart net a-0` starts it again',
  ])
})

test('an attached node gets no command that Trellis would refuse', () => {
  expect(nodeTroubles('net', [full('a-0')], true)).toEqual([expect.stringMatching(/is full; see the node's own log/)])
})
