import { expect, test } from 'vitest'
import { numberedSecrets } from './numbered-secrets.ts'

const subject = { 'the experiment': { env: { A: 'hunter2+', B: 'hunter2+ and some more' }, files: { a: 'one\ntwo!' } } }

test('numbered secrets are gone from all texts, and come back', () => {
  const stored = { subject, state: { args: ['say hunter2+'] } }
  const { hide, restore } = numberedSecrets(subject)
  expect(JSON.stringify(hide(stored))).not.toMatch(/hunter|more|two/)
  expect(restore(hide(stored))).toEqual(stored)
})

test('a state is restored although an earlier release has hidden other texts, under other numbers', () => {
  const env = { A: '(secret 7)', B: '(secret 7) and (secret 3) more' }
  const stored = {
    subject: { 'the experiment': { ...subject['the experiment'], env } },
    state: ['(secret 3) (secret 7)'],
  }
  expect(numberedSecrets(subject).restore(stored)).toEqual({ subject, state: ['some hunter2+'] })
})

test('a key that is a list of bytes is gone too, and comes back as a list', () => {
  const key = Array.from({ length: 32 }, (_, index) => 200 + index)
  const subject = { 'the experiment': { files: { 'id.json': { key } } } }
  const stored = { subject, state: { key, heights: key.toReversed() } }
  const { hide, restore } = numberedSecrets(subject)
  expect(JSON.stringify(hide(stored))).not.toContain('200,201')
  expect(restore(hide(stored))).toEqual(stored)
})

test('the password `secret` does not damage the numbers of other secrets', () => {
  const subject = { 'the experiment': { env: { A: 'hunter2+ and some more', DB_PASSWORD: 'secret' } } }
  const { hide, restore } = numberedSecrets(subject)
  expect(restore(hide({ subject }))).toEqual({ subject })
})
