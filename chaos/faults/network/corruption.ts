// `corruption` damages packets.

import { z } from 'zod'
import { linkWith } from '../../../api/control/link.ts'
import { percent, percentage } from '../../../api/values/units.ts'
import { consensusPromises } from '../../model/traits.ts'
import { anySize, faultOn } from '../choices.ts'
import { byExpectedHits, countBytes, keepLinkRules, notCounted } from '../families/links.ts'
import type { FaultType } from '../fault-type.ts'

const schema = z.strictObject({
  percent: percent({ min: '0.01%' }).describe('Share of the packets that are damaged, in each direction.'),
})

export const corruptionFault: FaultType<typeof schema, { readonly kind: 'corruption'; readonly corruption: number }> = {
  meaning:
    'Damages packets to and from the selected nodes. Only the kernel can inject it, so it needs network namespaces on one machine, and net agents in a cluster.',
  page: {
    title: 'packet corruption',
    finds: 'The same problems as packet loss, because the receiver discards a packet with a wrong checksum.',
    tookEffectWhen:
      'its links carried so many bytes that some packets must have been corrupted; there is no counter for them',
    example: { fault: '{ name: noisy, duration: 20s, select: { count: 1 }, corruption: { percent: 10% } }' },
    notes: [
      'It does not send invalid messages to a client. For nodes that misbehave, see [`twins`](twins.md) and [`attack`](attack.md).',
    ],
  },
  schema,
  resolve: fields => ({ kind: 'corruption', corruption: percentage(fields.percent) }),
  suitsServices: true,
  traits: ({ corruption }) => ({ tests: consensusPromises, link: linkWith({ corruption }) }),
  act: keepLinkRules,
  effect: (_, window) => {
    const bytes = countBytes(window)
    if (!bytes) return notCounted
    const { corruption } = window.compiled.fault.action
    return byExpectedHits(bytes.delayed, corruption, ['corruption', 'corrupted'], { delayedBytes: bytes.delayed })
  },
  search: {
    variants: [
      {
        kind: 'corruption',
        draw: faultOn(anySize, [8, 20], ({ chance }) => ({ corruption: { percent: `${chance.whole(10, 30)}%` } })),
      },
    ],
  },
}
