import { expect, test } from 'vitest'
import type { Report } from '../../runtime/network/protocol.ts'
import { agentLinks } from './agent-links.ts'

const options = { signal: new AbortController().signal }

interface Story {
  /** When each lease of 10 s was requested, and in which pod. */
  readonly puts: readonly (readonly [atSeconds: number, pod: string])[]
  readonly liftedAt: number
  readonly answers?: boolean
}

async function failureOf({ puts, liftedAt, answers = true }: Story): Promise<string | undefined> {
  let now = 0
  let pod = ''
  const report = async () => ({ rows: [] }) as unknown as Report
  const end = answers ? report : () => Promise.reject(new Error('no answer'))
  const store = agentLinks({ client: { put: report, report, end }, place: () => pod, run: 'run', ids: [] }, () => now)
  for (const [at, place] of puts) {
    now = at * 1_000
    pod = place
    await store.put({ id: 'cut', endsAt: now + 10_000, classes: [] }, options)
  }
  return (await store.end('cut', { ...options, liftedAt: liftedAt * 1_000 }))?.failure
}

test.each<[string, Story, RegExp | undefined]>([
  [
    'renewals in time',
    {
      puts: [
        [0, 'p'],
        [9, 'p'],
      ],
      liftedAt: 18,
    },
    undefined,
  ],
  [
    'a late renewal',
    {
      puts: [
        [0, 'p'],
        [13, 'p'],
      ],
      liftedAt: 15,
    },
    /without its rules for 3/,
  ],
  ['an agent that never came back', { puts: [[0, 'p']], liftedAt: 14, answers: false }, /without its rules for 4/],
  [
    'a node that had no pod in between',
    {
      puts: [
        [0, 'p'],
        [13, 'q'],
      ],
      liftedAt: 15,
    },
    undefined,
  ],
])('reports whether the kernel lacked a row after %s', async (_, story, failure) => {
  expect(await failureOf(story)).toEqual(failure && expect.stringMatching(failure))
})

test('lets the runner retry the end of a row whose lease lasts', async () => {
  await expect(failureOf({ puts: [[0, 'p']], liftedAt: 5, answers: false })).rejects.toThrow('no answer')
})
