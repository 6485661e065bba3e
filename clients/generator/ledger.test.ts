import { expect, test } from 'vitest'
import type { Draft } from '../../api/workload/generator.ts'
import { type DraftAttempt, DraftLedger, ImpossibleDraft } from './ledger.ts'

const moment = { lists: { account: ['alice', 'bob'] }, height: 10, nowMs: Date.UTC(2030, 0, 1) }
const draft = (label: number, text: string, from = 0): Draft => ({ label, type: 'note', from, content: { text } })

/** Returns a ledger, and a function that signs drafts with it. What was signed is their filled text. */
function signing() {
  const ledger = new DraftLedger()
  const sign = async ({ label, from = 0, content }: Draft): Promise<DraftAttempt<undefined>> => {
    if (content.text === 'unknown') throw new ImpossibleDraft('no such type')
    if (content.text === 'silent') throw new Error('no answer')
    const sequence = ledger.nextSequence(from, 5)
    return { kind: 'signed', id: `${label}`, raw: `${content.text} #${sequence}`, sequence, detail: undefined }
  }
  const carryOut = async (...drafts: Draft[]) =>
    (await ledger.carryOut(drafts, moment, sign)).map(step => (step.kind === 'signed' ? step.raw : step.kind))
  return { ledger, carryOut }
}

test.each([
  ['{account.1}', 'bob #5'],
  ['{height+5} {height-20} {height}', '15 0 10 #5'],
  ['{now+1m30s} {now-1d}', '2030-01-01T00:01:30.000Z 2029-12-31T00:00:00.000Z #5'],
  ['{"a":1} {other.1} {constructor.0} {now+}', '{"a":1} {other.1} {constructor.0} {now+} #5'],
  ['{account.2}', 'impossible'],
  ['{7.id}', 'impossible'],
  ['unknown', 'impossible'],
  ['silent', 'waiting'],
])('the text %s becomes %s', async (text, expected) => {
  expect(await signing().carryOut(draft(1, text))).toEqual([expected])
})

test('a draft waits for the one that it refers to, and keeps only the later ones of its account waiting', async () => {
  const { ledger, carryOut } = signing()
  const later = [draft(2, 'cancel {1.id}'), draft(3, 'next'), draft(4, 'of {2.id}', 1)]
  const steps = await carryOut(draft(1, 'order'), ...later, draft(5, 'free', 2))
  expect(steps).toEqual(['order #5', 'waiting', 'waiting', 'waiting', 'free #5'])
  ledger.settle({ label: 1, result: 'succeeded' }, { id: '42' })
  expect(await carryOut(...later)).toEqual(['cancel 42 #5', 'next #6', 'waiting'])
  ledger.settle({ label: 2, result: 'failed' }, { id: '43' })
  expect(await carryOut(...later.slice(2))).toEqual(['impossible'])
})

test('the sequence of a refused or dropped draft is used again', async () => {
  const { ledger, carryOut } = signing()
  await carryOut(draft(1, 'a'), draft(2, 'b'), draft(3, 'c'))
  const refused = [2, 9].map(label => ({ label, reason: 'no' }))
  expect(ledger.settleRefused({ refused })).toEqual([{ label: 2, result: 'refused', reason: 'no' }])
  expect(await carryOut(draft(4, 'd'), draft(5, 'e'))).toEqual(['d #6', 'e #8'])
  expect(ledger.dropOverdue(15, 5)).toEqual([])
  expect(ledger.dropOverdue(16, 5).map(({ label }) => label)).toEqual([1, 3, 4, 5])
  expect(await carryOut(draft(6, 'f'))).toEqual(['f #5'])
})
