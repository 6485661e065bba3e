// `link` cuts or delays all connections from one testnet to another.

import { z } from 'zod'
import type { Link, LinkRow } from '../../../api/control/link.ts'
import type { FaultStatus } from '../../../api/observing/observation.ts'
import { duration, milliseconds } from '../../../api/values/units.ts'
import { required } from '../../../foundation/required.ts'
import { byteText } from '../../../foundation/text/format.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { consensusPromises } from '../../model/traits.ts'
import { countBytes, linkEvidence, notCounted } from '../families/links.ts'
import type { FaultType } from '../fault-type.ts'

const schema = z.strictObject({
  to: z
    .string()
    .min(1)
    .max(63)
    .meta({ examples: ['hub'] })
    .describe('The testnet at the other end.'),
  delay: duration({ min: '1ms', max: '60s' })
    .optional()
    .describe('Delay that is added in each direction. Default: nothing passes until the fault ends.'),
})

type LinkAction = { readonly kind: 'link'; readonly to: string; readonly delayMs?: number }

/** Returns the action of a `link` fault, or undefined for any other fault. A `link` fault has no targets. */
export const testnetLinkOf = (compiled: CompiledFault | undefined): LinkAction | undefined =>
  compiled?.fault.action.kind === 'link' ? (compiled.fault.action as LinkAction) : undefined

/** Returns the testnets that a written fault names. */
export const testnetsNamedBy = (fault: {
  readonly select?: { readonly testnet?: string | undefined } | undefined
  readonly link?: z.infer<typeof schema> | undefined
}): string[] => [fault.select?.testnet, fault.link?.to].filter(name => name !== undefined)

export const linkFault: FaultType<typeof schema, LinkAction> = {
  meaning: 'Cuts or delays all connections between the selected testnet and another one of its file.',
  page: {
    title: 'a cut between two chains',
    finds: 'Relayers and rollups that hang on a request, skip what they missed, or do it twice.',
    tookEffectWhen: 'it held back or delayed bytes',
    example: { file: 'examples/ibc/cut-off.yaml', on: 'examples/ibc/testnets.yaml' },
    notes: [
      'The connections pass a relay of Trellis, which holds their bytes back. So none is refused or reset.',
      'Within one Compose project, the kernel drops or delays the packets instead.',
    ],
    onlyOn: 'several testnets',
    requires: 'It needs [several Testnets](../../guides/several-chains.md), of which one uses the other.',
  },
  schema,
  resolve: ({ to, delay }) => ({ kind: 'link', to, ...(delay && { delayMs: milliseconds(delay) }) }),
  traits: () => ({ tests: consensusPromises, needs: ['testnetLink'] }),
  canSelect: () => false,
  rules: (_, { select = {} }) => [
    [
      Object.keys(select).some(field => field !== 'testnet'),
      'select',
      'selects nodes, but `link` acts on all connections of a testnet',
      'keep only `testnet`',
    ],
  ],
  whyNotOnChain: ({ fault: { action } }, { name, uses = [] }) =>
    uses.some(({ testnet }) => testnet === action.to)
      ? undefined
      : `${name} has no link to \`${action.to}\`: select two testnets of which one uses the other`,
  act({ fault: { action } }, { keepInForce, leased, target, id, report }) {
    const link: Link = action.delayMs ? { drop: false, delayMs: action.delayMs } : { drop: true }
    const peers = [{ name: action.to, peerId: action.to, host: '' }]
    const classes = (['out', 'in'] as const).map(direction => ({ direction, link, peers }))
    const links = () => required(target.linksToOthers, 'the store of the links to other testnets')
    return keepInForce(
      leased<LinkRow, FaultStatus>({
        targets: [target.testnet.name],
        store: { put: (...args) => links().put(...args), end: (...args) => links().end(...args) },
        item: (_, endsAt) => ({ id, endsAt, classes }),
        counted: (testnet, status) => {
          report(linkEvidence(testnet, status))
          if (status.failure !== undefined) report({ failures: [{ node: testnet, message: status.failure }] })
        },
      }),
    )
  },
  effect(_, window) {
    const counts = countBytes(window)
    if (!counts) return notCounted
    const { to, delayMs } = window.compiled.fault.action
    const bytes = counts.held + counts.delayed
    const did = `${byteText(bytes)} were ${delayMs ? 'delayed' : 'held back'} on the link to ${to}`
    const text =
      bytes > 0
        ? did
        : `the link to ${to} had no traffic; outside of Compose, programs must use the URLs in their variables`
    return { holds: bytes > 0, text, lines: [], figures: {} }
  },
}
