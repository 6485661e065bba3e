// Describes what `up` would create, for `trellis plan`. The preview has no keys.

import { openLink } from '../../api/control/link.ts'
import { possibleChanges, type ValidatorChange } from '../../api/experiment/validator-changes.ts'
import type { CalendarEntry } from '../../api/testnet/calendar.ts'
import type { ChainPromises, FinalityKind } from '../../api/testnet/promises.ts'
import { type ReleaseFacts, releaseFactsOf } from '../../api/testnet/releases.ts'
import { replaceInNodeUrl } from '../../foundation/secrets/credentials.ts'
import { REDACTED } from '../../foundation/secrets/redaction.ts'
import type { NodeAddress } from '../../local/state/record.ts'
import type { ExpandedTestnet, RegionLink } from '../../testnet/spec.ts'

export interface PlannedNode {
  readonly name: string
  readonly group: string
  readonly role: string
  readonly region: string
  readonly weight: number
  readonly peerId: string
  readonly host: string
  readonly p2p: number
  readonly http: number
  /** An attached node has its URL here, without its path and its keys, and the names of its commands. */
  readonly attached?: { readonly origin: string; readonly commands: readonly string[] }
  /** A selected node has its container, service or pod here, the port of its API, and whether Trellis starts it. */
  readonly selected?: { readonly source: string; readonly port: number; readonly isSupervised: boolean }
}

export interface TestnetPreview {
  readonly testnet: string
  readonly chain: {
    readonly blockIntervalMs: number
    /** This is present if the file has no interval, so that `blockIntervalMs` is only the default. */
    readonly isIntervalMeasured?: true
    readonly finality: FinalityKind
    readonly checkpointInterval: number
    readonly quorum: string
    readonly genesisTime: string
    readonly validators: number
    readonly accounts: number
    /** This is absent if the calendar has no entry. */
    readonly calendar?: readonly CalendarEntry[]
    /** These are the changes that the fault `validator` can make. It is absent if there are none. */
    readonly validatorChanges?: readonly ValidatorChange[]
    readonly releases?: ReleaseFacts
  }
  /**
   * The clients of other projects have their own accounts and rules, and so declare promises. This is absent for the
   * built-in node.
   */
  readonly promises?: ChainPromises
  readonly nodes: readonly PlannedNode[]
  /** Gives the image of each group and service, if they run in containers. */
  readonly images?: Readonly<Record<string, string | undefined>>
  /** There is one link for every ordered pair of regions that have nodes. */
  readonly links: readonly RegionLink[]
  /** Lists what each run of a Compose project starts, copies, mounts and occupies. */
  readonly compose?: Readonly<Record<string, readonly string[]>> | undefined
}

export function previewTestnet(
  {
    name,
    protocol,
    promises,
    calendar,
    blockIntervalFrom,
    genesis,
    nodes,
    services = [],
    links,
    releases,
  }: ExpandedTestnet,
  addresses: ReadonlyMap<string, NodeAddress>,
): TestnetPreview {
  const used = [...new Set(nodes.map(node => node.region))]
  const validatorChanges = possibleChanges(nodes)
  const between = (from: string, to: string): RegionLink =>
    links.find(link => link.from === from && link.to === to) ?? { from, to, link: openLink }
  return {
    testnet: name,
    chain: {
      blockIntervalMs: genesis.blockIntervalMs,
      ...(blockIntervalFrom === 'measurement' && { isIntervalMeasured: true }),
      finality: promises.finality,
      checkpointInterval: genesis.checkpointInterval,
      quorum: `${genesis.quorum.numerator}/${genesis.quorum.denominator}`,
      genesisTime: new Date(genesis.time).toISOString(),
      validators: genesis.validators.length,
      accounts: genesis.accounts.length,
      ...(calendar && { calendar }),
      ...(validatorChanges && { validatorChanges }),
      ...(releases && { releases: releaseFactsOf(releases) }),
    },
    ...(protocol !== 'trellis' && { promises }),
    nodes: [...nodes, ...services.map(each => ({ ...each, weight: 0 }))].map(
      ({ name, group, role, region, weight, peerId, attached }) => {
        const address = addresses.get(name)
        return {
          name,
          group,
          role,
          region,
          weight,
          peerId,
          host: address?.host ?? '',
          p2p: address?.p2p ?? 0,
          http: address?.http ?? 0,
          ...(attached?.source && {
            selected: {
              source: attached.source,
              port: Number(new URL(attached.url).port || 80),
              isSupervised: attached.isSupervised === true,
            },
          }),
          ...(attached &&
            !attached.source && {
              attached: { origin: shownOrigin(attached.url), commands: Object.keys(attached.commands) },
            }),
        }
      },
    ),
    links: used.flatMap(from => used.map(to => between(from, to))),
  }
}

const shownOrigin = (url: string): string => replaceInNodeUrl(new URL(url).origin, () => REDACTED)
