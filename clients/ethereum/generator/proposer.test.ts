// test/clients/ethereum-generator.test.ts sends such drafts to geth.

import { expect, test } from 'vitest'
import { labelsNeededBy, replacePlaceholders } from '../../../api/workload/draft-placeholders.ts'
import type { Draft, GeneratorOptions } from '../../../api/workload/generator.ts'
import { Chance } from '../../../foundation/math/chance.ts'
import { accountRoles } from './accounts.ts'
import { assemble } from './assembly.ts'
import { parseEthereumContent } from './content.ts'
import { opcodeBytes, opcodes } from './opcodes.ts'
import { OwnContracts } from './own-contracts.ts'
import { ProgramWriter } from './programs.ts'
import { DraftProposer, type ProposalRoom } from './proposer.ts'

const address = `0x${'0a'.repeat(20)}`
const room: ProposalRoom = { senders: role => accountRoles[role].indexes, withGaps: [], bytes: 10_000 }

/** Returns what is proposed on a chain that lacks these features, and on which every draft succeeds. */
function proposedWithout(lacking: readonly string[], calls: number, options: GeneratorOptions = {}) {
  const whyLacking = (feature: string) => (lacking.includes(feature) ? `no ${feature}` : undefined)
  const features = { whyLacking, has: (feature: string) => !whyLacking(feature) }
  const proposer = new DraftProposer(features, options, new OwnContracts([]))
  const drafts: Draft[] = []
  for (let call = 0; call < calls; call++) {
    const proposed = proposer.propose({ seed: `${call}`, count: 1 + (call % 3), firstLabel: drafts.length }, room)
    expect(proposed.filter(({ action }) => !action).length).toBeLessThanOrEqual(1 + (call % 3))
    for (const draft of proposed) proposer.learn(draft, { values: [], accounts: [] }, !draft.action)
    drafts.push(...proposed)
  }
  return { drafts, types: proposer.types }
}

const wordsIn = (drafts: readonly Draft[]) => new Set(drafts.flatMap(({ content }) => String(content.data).split(' ')))

test('proposes every type and every instruction, in drafts that can be read and refer only to earlier creations', () => {
  const { drafts, types } = proposedWithout([], 600)
  expect(drafts.map(({ label }) => label)).toEqual([...drafts.keys()])
  for (const draft of drafts) {
    for (const label of labelsNeededBy(draft)) expect(drafts.slice(0, draft.label)[label]?.type).toBe('contract.create')
    if (draft.action !== 'query')
      assemble(parseEthereumContent({ content: replacePlaceholders(draft.content, () => address) }).data ?? '')
  }
  expect(drafts.map(({ type }) => type)).toEqual(expect.arrayContaining(types.map(({ name }) => name)))
  const words = wordsIn(drafts)
  expect(opcodes.map(({ name }) => name).filter(name => !words.has(name) && name !== 'JUMPDEST')).toEqual([])
})

test('uses nothing that the chain lacks or the file excludes', () => {
  const lacking = ['transaction.blob', 'transaction.delegation', 'transaction.dynamic-fee', 'precompile.blake2f']
  const { drafts, types } = proposedWithout([...lacking, 'PUSH0', 'TSTORE'], 200, {
    exclude: ['unprotected', 'call.*'],
  })
  const leftOut = types.filter(({ whyLeftOut }) => whyLeftOut).map(({ name }) => name)
  expect(leftOut).toEqual(expect.arrayContaining([...lacking, 'storage.transient', 'call.nested']))
  expect(drafts.filter(({ type }) => leftOut.includes(type))).toEqual([])
  expect(new Set(drafts.flatMap(({ content }) => content.envelope ?? []))).toEqual(new Set(['legacy', 'access-list']))
  expect(wordsIn(drafts).intersection(new Set(['PUSH0', 'TSTORE']))).toEqual(new Set())
})

test('sends no code to a chain that forbids contracts', () => {
  const { drafts } = proposedWithout(['creation'], 200)
  expect(drafts.filter(({ action, content }) => action !== 'query' && !content.to)).toEqual([])
})

test('fills a gap first', () => {
  const proposer = new DraftProposer({ has: () => true, whyLacking: () => undefined }, {}, new OwnContracts([]))
  expect(proposer.propose({ seed: '', count: 1, firstLabel: 0 }, { ...room, withGaps: [6] })[0]?.from).toBe(6)
})

test('a program keeps its stack valid, and calls only constant addresses and itself', () => {
  const chance = new Chance('programs')
  const byName = new Map(opcodes.map(opcode => [opcode.name, opcode]))
  for (let round = 0; round < 200; round++) {
    // Each item is the word that has made it.
    const stack: string[] = []
    for (const word of new ProgramWriter(chance, () => true, [address]).body(40).split(' ')) {
      const [, moved, reach = 0] = /^(DUP|SWAP)(\d+)$/.exec(word) ?? []
      const { operands = '', results = 0 } = byName.get(word) ?? {}
      expect(stack.length).toBeGreaterThanOrEqual(operands.length + Number(reach) + Number(moved === 'SWAP'))
      const taken = stack.splice(stack.length - operands.length).reverse()
      if (operands.includes('t')) expect(['PUSH20', 'ADDRESS']).toContain(taken[operands.indexOf('t')])
      const isPush = /^(\d+|@\w+)$/.test(word) || (word.startsWith('PUSH') && opcodeBytes.has(word))
      if (results > 0 || isPush || moved === 'DUP') stack.push(word)
      expect(word).not.toBe('SELFDESTRUCT')
    }
    expect(stack).toHaveLength(1)
  }
})
