// Bugs of a client that are known in public, so that they need not fail every run (ADR 10).

import { z } from 'zod'

const symptoms = {
  'lost-transaction': 'an accepted transaction is in no block and no mempool',
  'stuck-transaction': 'a transaction stays in a mempool',
  'executed-twice': 'a transaction succeeds twice',
  'executed-after-refusal': 'a transaction succeeds although it was refused',
  'double-spend': 'two conflicting transactions succeed',
  'wrong-receipt': 'a receipt contradicts its transaction',
  'wrong-commitment': 'the content of a block does not fit a hash or a sum in its header',
  'changed-result': 'two readings of a block have different results',
  'changed-answer': 'two whole answers about a block differ',
  'index-lost-at-crash':
    'a node finds no transaction of a block that it got just before it crashed, was killed or lost power',
  'index-lost-at-shutdown': 'the same for a block that it got during a clean shutdown, or just before it',
  'confirmed-in-mempool': 'a node says that a transaction of its blocks is still in its mempool',
  'not-indexed': 'a node does not find any other transaction of its blocks',
  'found-above-head-after-crash':
    'a node finds a transaction in a block that it lost in a crash, and that is still above its head',
  'wrong-lookup': 'a node names any other wrong block or result for a transaction',
  'stale-read': 'a read misses an acknowledged write despite `freshReads`, but equals a recent state of its node',
  'wrong-read': 'a read equals no such state',
  'wrong-events': 'the events of a range differ from those of its blocks',
  'lasting-error': 'a healthy node keeps failing a request that it promises to serve',
}
const meanings = Object.entries(symptoms).map(([name, meaning]) => `\`${name}\`: ${meaning}.`)

export const knownBugSchema = z.strictObject({
  symptom: z
    .enum(Object.keys(symptoms) as (keyof typeof symptoms)[])
    .describe(`The kind of failure. Another bug with the same symptom also counts as known. ${meanings.join(' ')}`),
  versions: z
    .array(z.string().min(1).max(64))
    .min(1)
    .max(32)
    .describe(
      'The releases that have the bug, as the nodes report them. `v0.38` stands for every `0.38.x`, and `"*"` for any release, also one that reports no version.',
    ),
  requests: z
    .array(z.string().min(1).max(128))
    .min(1)
    .max(32)
    .optional()
    .describe(
      'For the finding `answers`: the requests that show the bug, as a failure names them, such as `eth_getLogs`. Default: all.',
    ),
  issue: z
    .string()
    .max(200)
    .regex(/^https?:\/\/\S+$/, 'expected the URL of an issue')
    .meta({ title: 'a URL', examples: ['https://example.org/issues/1'] })
    .describe('The public report of the bug.'),
})
export type KnownBug = z.infer<typeof knownBugSchema>
export type BugSymptom = KnownBug['symptom']

/** Returns whether the bug lists this release. A client may report more than a number, such as `Name/v1.2.3-stable`. */
export function listsVersion({ versions }: KnownBug, reported: string): boolean {
  const [number] = /\d+(\.\d+)+/.exec(reported) ?? ['']
  return versions.some(
    listed => ['*', reported].includes(listed) || `${number}.`.startsWith(`${listed.replace(/^v/, '')}.`),
  )
}
