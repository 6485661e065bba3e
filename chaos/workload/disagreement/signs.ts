// Finds the signs in a growing record that nodes may have executed a block differently. Pure.

import { PANIC_ALARM } from '../../../api/client/alarm.ts'
import { REFUSED_BLOCK } from '../../../api/observing/executed-block.ts'
import { RecentMap } from '../../../foundation/bounded-map.ts'
import { DEEP_BLOCKS } from '../../history/constants.ts'
import type { RunRecord } from '../../journal/record.ts'
import { differencesOf, isAllowed } from '../../model/chain/answer-differences.ts'

/** The state roots of this many blocks are kept, which is enough for a node that syncs the chain of a run again. */
const MAX_ROOTS = 4_096
/** A node gives at most this many signs of each kind, so that harmless signs cannot keep the runner asking. */
const MAX_SIGNS = 8

/**
 * A sign that a node may have executed a block differently. Without a height, it is about the node's last executed
 * block.
 */
export interface DisagreementSign {
  readonly node: string
  readonly height?: number | undefined
}

type SignKind = 'root' | 'problem' | 'panic' | 'refusal' | 'answer'
type Observed = Pick<RunRecord, 'samples' | 'events' | 'statusErrors' | 'answerChecks'>

export class DisagreementSigns {
  readonly #read = { samples: 0, events: 0, answerChecks: 0 }
  readonly #roots = new RecentMap<string, string>(MAX_ROOTS)
  /** Holds the signs that were already reported, by node and kind. */
  readonly #reported = new Map<string, Set<string | number>>()

  /** Returns the signs that are new since the last call. */
  take({ samples, events, statusErrors = [], answerChecks = [] }: Observed): DisagreementSign[] {
    const signs: DisagreementSign[] = []
    const add = (kind: SignKind, node: string, what: string | number): void => {
      const reported = this.#reported.getOrInsert(`${node} ${kind}`, new Set())
      if (reported.has(what) || reported.size >= MAX_SIGNS) return
      reported.add(what)
      signs.push(typeof what === 'number' ? { node, height: what } : { node })
    }
    for (const { node, status } of samples.slice(this.#read.samples)) {
      if (status?.problem) add('problem', node, status.problem)
      if (!status?.state) continue
      const { hash, height, root } = status.state
      const known = this.#roots.get(hash)
      if (known === undefined) this.#roots.set(hash, root)
      else if (known !== root) add('root', node, height)
    }
    for (const { node, event } of events.slice(this.#read.events))
      if (event.kind === 'alarm' && event.name === PANIC_ALARM) add('panic', node, event.text)
    for (const { node, message } of statusErrors) if (message.includes(REFUSED_BLOCK)) add('refusal', node, message)
    for (const { node, differences = [] } of answerChecks.slice(this.#read.answerChecks))
      for (const { height, first, second } of differences)
        if (height && differencesOf(first, second).some(each => !isAllowed(each, first, second)))
          add('answer', node, height)
    Object.assign(this.#read, { samples: samples.length, events: events.length, answerChecks: answerChecks.length })
    return signs
  }
}

/**
 * Returns a sign for each node that was far behind in the last round. Its client may have refused a block without
 * reporting that.
 */
export function signsAtEnd({ samples }: Pick<RunRecord, 'samples'>): DisagreementSign[] {
  const lastRound = samples.at(-1)?.round
  const heads = samples
    .filter(({ round }) => round === lastRound)
    .flatMap(({ node, status }) => (status ? { node, height: status.head.height } : []))
  const highest = Math.max(...heads.map(({ height }) => height))
  return heads.flatMap(({ node, height }) => (height + DEEP_BLOCKS < highest ? { node } : []))
}
