import { expect, test } from 'vitest'
import { cutInForce, groupedNodes } from './cut.ts'

const nodes = ['a', 'b', 'c', 'd'].map(name => ({ name, region: 'east' }))
const groups = (members: string[][]): string[] =>
  groupedNodes(nodes, cutInForce([{}, { members }])).map(({ name, region }) => `${name} ${region}`)

test('groups nodes by their side, which needs no links', () => {
  expect(groups([['a', 'c'], ['b']])).toEqual(['d not cut off', 'a side 1', 'c side 1', 'b side 2'])
  expect(cutInForce([{}])).toBeUndefined()
})

test('sides that overlap keep the regions, and separate only nodes that share none', () => {
  const members = [
    ['a', 'c'],
    ['c', 'b'],
  ]
  expect(groups(members)).toEqual(['a east', 'b east', 'c east', 'd east'])
  expect(['b', 'c', 'd'].map(node => cutInForce([{ members }])!.areSeparated('a', node))).toEqual([true, false, false])
})
