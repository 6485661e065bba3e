// What the threads of the nodes were doing after a hang, with equal stacks shown once.

import type { ThreadDump } from '../../../api/observing/thread-dump.ts'
import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { groupThreads, type ThreadGroup, threadCountOf } from '../thread-groups.ts'
import { element, escaped, textElement } from './markup.ts'
import { note, section } from './sections.ts'

/** The groups whose stacks are unfolded, those that are shown, and those that are listed when the reader unfolds the rest. */
const GROUPS = { unfolded: 2, shown: 8, listed: 500 }
/** The frames of locks, sleeps and system calls, which say less than their caller. */
const OF_LIBRARY = /^(?:- |(?:sync|time|syscall|java|jdk|sun|Atomics)\.)/

/** Returns nothing without dumps. `suspects` are the nodes that the verdict names. */
export function threadsSection(dumps: readonly ThreadDump[], suspects: readonly string[] = []): string {
  if (dumps.length === 0) return ''
  const { groups, notes } = groupThreads(dumps, suspects)
  const items = groups.slice(0, GROUPS.listed).map((group, index) => groupItem(group, index < GROUPS.unfolded))
  const rest = items.slice(GROUPS.shown)
  const more = textElement('summary', {}, plural(rest.length, 'more stack'))
  const isCompared = suspects.length > 0 && dumps.some(({ node }) => !suspects.includes(node))
  const first = isCompared ? `the stacks that only ${listed(suspects)} had, and then the` : 'the'
  return element(
    'div',
    { id: 'threads' },
    section(
      'What the threads were doing',
      note(
        `Taken from ${listed(dumps.map(({ node }) => node))} after the verdict. First come ${first} threads that wait for a lock or that run. The run’s folder has the whole dumps in threads/.`,
      ),
      ...[...notes].map(([text, nodes]) => textElement('p', {}, `${listed([...nodes])}: ${text}.`)),
      ...items.slice(0, GROUPS.shown),
      rest.length > 0 ? element('details', { class: 'more' }, more, ...rest) : '',
    ),
  )
}

function groupItem(group: ThreadGroup, isOpen: boolean): string {
  const { program, state, frames, names, counts, minutes } = group
  const place = frames.find(frame => !OF_LIBRARY.test(frame)) ?? frames[0] ?? ''
  const nodes = [...counts].map(([node, count]) => (count > 1 ? `${node} (${count})` : node))
  const facts = [
    `${program} on ${listed(nodes)}`,
    ...(names.size > 0 ? [`named ${listed([...names], 3)}`] : []),
    ...(minutes > 0 ? [`for up to ${plural(minutes, 'minute')}`] : []),
  ]
  return element(
    'details',
    { class: 'stack', open: isOpen ? '' : undefined },
    element(
      'summary',
      {},
      textElement('b', {}, `${threadCountOf(group)} × ${state}`),
      ` in <code>${escaped(place)}</code> `,
      textElement('span', { class: 'soft' }, facts.join('; ')),
    ),
    textElement('pre', {}, frames.join('\n')),
  )
}
