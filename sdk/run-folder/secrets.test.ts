import { expect, test } from 'vitest'
import type { Candidate } from '../../chaos/explore/candidate.ts'
import { REDACTED } from '../../foundation/redaction.ts'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import { numberedSecrets, RunSecrets, secretSeedOf } from './secrets.ts'

const redacted = <T>(value: T): T => new RunSecrets({} as Candidate).documents(value)

test.each([
  [{ env: { API_TOKEN: 'short', HOST: 'a' } }, { env: { API_TOKEN: REDACTED, HOST: 'a' } }],
  [{ args: ['--private-key', 'abc'] }, { args: ['--private-key', REDACTED] }],
  [
    { env: { A_SECRET: 'long enough to be searched' }, args: ['say long enough to be searched'] },
    { env: { A_SECRET: REDACTED }, args: [`say ${REDACTED}`] },
  ],
])('replaces the secret in %j', (value, expected) => expect(redacted(value)).toEqual(expected))

test.each([
  { env: { RPC_PASSWORD: '{password}' } },
  { command: ['sh', '-c', 'run --key="0x{key}"'] },
  { args: ['--key', './key', '--jwt-secret=data/jwt.hex'] },
  { select: { seed: 'the-same-nodes-as-before' } },
])('keeps %j, which is needed to run it again', value => expect(redacted(value)).toEqual(value))

test.each([
  ['a-long-name-of-a-testnet-12ab34', 'a-long-name-of-a-testnet', ''],
  ['net', 'chosen to be hard to guess', 'chosen to be hard to guess'],
])('the seed of %s is secret only if the name does not give it away', (name, seed, secret) =>
  expect(secretSeedOf({ metadata: { name }, spec: { seed } } as Candidate['testnet'])).toBe(secret),
)

test('copies of a short secret are replaced in lines and sentences, unless it is a word', () => {
  const secrets = new RunSecrets({ testnet: { env: { A_TOKEN: 'hunter2', PASSWORD: 'password' } } } as never)
  const [line] = secrets.logs([{ at: 0, node: 'a', source: 'client', text: 'password=hunter2' }])
  expect(line!.text).toBe(`password=${REDACTED}`)
  expect(secrets.texts(['it said hunter2', 'hunter2-0'])).toEqual([`it said ${REDACTED}`, 'hunter2-0'])
})

test('numbered secrets are gone from all texts, and come back', () => {
  const files = { env: { A_TOKEN: 'hunter2+', B_TOKEN: 'hunter2+ and some more' } }
  const state = [files, { args: ['say hunter2+'] }]
  const { hide, restore } = numberedSecrets(files)
  expect(JSON.stringify(hide(state))).not.toMatch(/hunter|more/)
  expect(restore(hide(state))).toEqual(state)
})

test('a key in PEM is replaced although the lines of another node lie between its own', () => {
  const lines = [
    ['a', '-----BEGIN PRIVATE KEY-----'],
    ['b', 'ready'],
    ['a', 'MC4CAQAwBQYDK2Vw'],
    ['a', '-----END PRIVATE KEY-----'],
    ['a', 'ready'],
  ].map(([node, text]) => ({ at: 0, node: node!, source: 'client' as const, text: text! }))
  const texts = new RunSecrets({} as Candidate).logs(lines).map(({ text }) => text)
  expect(texts).toEqual([REDACTED, 'ready', REDACTED, '-----END PRIVATE KEY-----', 'ready'])
})

test('a record loses the secrets of its samples, and its other samples are not copied', () => {
  const [secret, run] = ['a-token-of-the-testnet', healthyRun()]
  const [clean, other] = run.samples.filter(({ status }) => status)
  const leaking = { ...other!, status: { ...other!.status!, recent: [secret] } }
  const { samples } = new RunSecrets({} as Candidate, [secret]).record({ ...run, samples: [clean!, leaking] })
  expect(samples[0]).toBe(clean)
  expect(samples[1]!.status!.recent).toEqual([REDACTED])
})
