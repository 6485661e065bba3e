// `loss` drops packets.

import { z } from 'zod'
import { linkWith } from '../../../api/control/link.ts'
import { percent, percentage } from '../../../api/values/units.ts'
import { byteText, plural } from '../../../foundation/text/format.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { consensusPromises } from '../../model/traits.ts'
import { anySize, faultOn } from '../choices.ts'
import type { FaultEffect } from '../effect.ts'
import { byExpectedHits, countBytes, keepLinkRules, notCounted } from '../families/links.ts'
import type { FaultType } from '../fault-type.ts'

const schema = z.strictObject({
  percent: percent({ min: '0.01%' }).describe('Share of the packets that are lost, in each direction.'),
})

type LossAction = {
  readonly kind: 'loss'
  /** This is a share from 0 to 1. */
  readonly loss: number
}

export const lossFault: FaultType<typeof schema, LossAction> = {
  meaning: 'Drops packets to and from the selected nodes. TCP retransmits them, so data arrives late.',
  page: {
    title: 'packet loss',
    finds: 'Peers that are dropped or banned for being slow, and messages over UDP that are never sent again.',
    tookEffectWhen: 'its links carried bytes, and it dropped some',
    example: { file: 'examples/chaos/three-regions-loss.yaml', on: 'examples/three-regions.yaml' },
    notes: [
      'Where the kernel does not inject the fault, no real packet is dropped. Trellis then delays the bytes as a retransmission would.',
    ],
  },
  schema,
  resolve: fields => ({ kind: 'loss', loss: percentage(fields.percent) }),
  suitsServices: true,
  traits: ({ loss }) => ({ tests: consensusPromises, link: linkWith({ loss }) }),
  act: keepLinkRules,
  effect: lossEffect,
  search: {
    variants: [
      {
        kind: 'loss',
        draw: faultOn(anySize, [5, 20], ({ chance }) => ({ loss: { percent: `${chance.whole(5, 40)}%` } })),
      },
    ],
  },
}

function lossEffect(_history: RunHistory, window: Window<LossAction>): FaultEffect {
  const { action } = window.compiled.fault
  const bytes = countBytes(window)
  if (!bytes) return notCounted
  const exposedBytes = bytes.delayed + bytes.held
  const figures = { delayedBytes: bytes.delayed, heldBytes: bytes.held }
  if (exposedBytes === 0)
    return { holds: false, isIdle: true, text: 'its links carried no traffic', lines: [bytes.line], figures }
  if (action.loss >= 1) {
    const why = `${byteText(exposedBytes)} lost, nothing got through`
    return { holds: true, text: why, lines: [why], figures }
  }
  // Where the lost packets were counted, the count decides. Otherwise they are estimated from the bytes.
  const packets = window.record.counters.flatMap(({ links }) => links).flatMap(({ lostPackets }) => lostPackets ?? [])
  if (packets.length > 0) {
    const lost = packets.reduce((sum, count) => sum + count, 0)
    const line = `${byteText(exposedBytes)} exposed to loss, ${plural(lost, 'packet')} lost`
    return {
      holds: lost > 0,
      isIdle: lost === 0,
      text: line,
      lines: [line],
      figures: { ...figures, lostPackets: lost },
    }
  }
  return byExpectedHits(exposedBytes, action.loss, ['loss', 'lost'], figures)
}
