// The section that shows what the threads of the nodes were doing after a hang. Equal stacks are shown once.

import { h } from 'preact'
import type { ThreadDump } from '../../../../api/observing/thread-dump.ts'
import { plural } from '../../../../foundation/text/format.ts'
import { listed } from '../../../../foundation/text/listed.ts'
import { groupThreads, type ThreadGroup, threadCountOf } from '../../evidence/thread-groups.ts'
import { Folded, Note, Section } from './elements.ts'

/**
 * The first `unfolded` groups show their stacks, and the first `shown` their headlines. The reader can unfold up
 * to `listed`.
 */
const GROUPS = { unfolded: 2, shown: 8, listed: 500 }
/** This matches the frames of locks, sleeps and system calls, which say less than their callers. */
const LIBRARY_FRAME = /^(?:- |(?:sync|time|syscall|java|jdk|sun|Atomics)\.)/

interface ThreadsSectionProps {
  readonly dumps: readonly ThreadDump[]
  /** These are the nodes that the verdict names. */
  readonly suspects?: readonly string[]
}

/** Renders nothing without dumps. */
export function ThreadsSection({ dumps, suspects = [] }: ThreadsSectionProps) {
  if (dumps.length === 0) return null
  const { groups, notes } = groupThreads(dumps, suspects)
  const stacks = groups
    .slice(0, GROUPS.listed)
    .map((group, index) => h(Stack, { group, isOpen: index < GROUPS.unfolded }))
  const rest = stacks.slice(GROUPS.shown)
  const isCompared = suspects.length > 0 && dumps.some(({ node }) => !suspects.includes(node))
  const first = isCompared ? `the stacks that only ${listed(suspects)} had, and then the` : 'the'
  const introduction = `Taken from ${listed(dumps.map(({ node }) => node))} after the verdict. First come ${first} threads that wait for a lock or that run. The run’s folder has the whole dumps in threads/.`
  return h(
    'div',
    { id: 'threads' },
    h(
      Section,
      { title: 'What the threads were doing' },
      h(Note, null, introduction),
      [...notes].map(([text, nodes]) => h('p', null, `${listed([...nodes])}: ${text}.`)),
      stacks.slice(0, GROUPS.shown),
      rest.length > 0 && h(Folded, { class: 'more', summary: plural(rest.length, 'more stack') }, rest),
    ),
  )
}

function Stack({ group, isOpen }: { group: ThreadGroup; isOpen: boolean }) {
  const { program, state, frames, names, counts, minutes } = group
  const place = frames.find(frame => !LIBRARY_FRAME.test(frame)) ?? frames[0]
  const nodes = [...counts].map(([node, count]) => (count > 1 ? `${node} (${count})` : node))
  const facts = [`${program} on ${listed(nodes)}`]
  if (names.size > 0) facts.push(`named ${listed([...names], 3)}`)
  if (minutes > 0) facts.push(`for up to ${plural(minutes, 'minute')}`)
  const summary = [
    h('b', null, `${threadCountOf(group)} × ${state}`),
    ' in ',
    h('code', null, place),
    ' ',
    h('span', { class: 'soft' }, facts.join('; ')),
  ]
  return h(Folded, { class: 'stack', isOpen, summary }, h('pre', null, frames.join('\n')))
}
