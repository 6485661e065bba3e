// Bugs of a client that are known in public, so that they need not fail every run (ADR 110).

import { z } from 'zod'

export const knownBugSchema = z.strictObject({
  symptom: z
    .enum(['index-lost-at-crash', 'stale-read'])
    .describe(
      'The narrow kind of failure. `index-lost-at-crash`: a node finds no transaction of a block that it got just before it crashed, was killed or lost power. `stale-read`: a read misses an acknowledged write despite `freshReads`, but equals a recent state of its node.',
    ),
  versions: z
    .array(z.string().min(1).max(64))
    .min(1)
    .max(32)
    .describe(
      'The releases that have the bug, as the nodes report them. `v0.38` stands for every `0.38.x`, and `"*"` for any release, also one that reports no version.',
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
