// The contract of a site: each ability that api/sites.ts claims for it works there. One run has the faults of all probes.

import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import type { Ability } from '../../api/abilities.ts'
import { type Site, siteTable } from '../../api/sites.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { probes } from './probes.ts'
import { recordOf, type SiteUnderTest, TESTNET_FILE, testnetText, up } from './site.ts'

const RUN_WITHIN_MS = 900_000

/** Returns the abilities that the table claims for the site, in the order of their probes. */
export const claimedAt = (site: Site): Ability[] =>
  (Object.keys(probes) as Ability[]).filter(ability => {
    const cell = siteTable[ability][site]
    return cell === 'yes' || 'needs' in cell
  })

/** Deals the faults out to the victims. Each waits until its node has got over the one before, and has a new final block. */
function faultsOf(abilities: readonly Ability[], site: SiteUnderTest) {
  const { victims } = site
  const lastFaults = new Map<string, string>()
  const faults = abilities
    .filter(ability => probes[ability].fault)
    .flatMap((ability, index) => {
      const node = victims[index % victims.length] ?? victims[0]
      const { fault, next } = probes[ability]
      const name = ability.toLowerCase()
      return [
        { node, name, fields: fault?.(site, node) },
        ...(next ? [{ node, name: `${name}-next`, fields: next }] : []),
      ]
    })
  return faults.map(({ node, name, fields }, index) => {
    const nodes = { names: [node] }
    // The first fault hits all nodes.
    const after = index === 0 ? undefined : (lastFaults.get(node) ?? faults[0]!.name)
    lastFaults.set(node, name)
    const when = { after, event: 'finalized', nodes, within: '2m', ...fields?.when }
    return { name, duration: '2s', select: nodes, ...fields, when }
  })
}

/** Declares a test for each ability of the site. `open` prepares the site, and defers the removal of what it makes. */
export function siteContract(name: Site, open: (cleanUp: AsyncDisposableStack) => Promise<SiteUnderTest>): void {
  const abilities = claimedAt(name).filter(ability => !probes[ability].triedIn?.[name])
  const cleanUp = new AsyncDisposableStack()
  let site: SiteUnderTest

  beforeAll(async () => {
    site = await open(cleanUp)
    // Some probes call the library in this process.
    for (const [variable, value] of Object.entries({ ...site.cli.env, TRELLIS_HOME: site.cli.home }))
      vi.stubEnv(variable, value)
    cleanUp.defer(() => void vi.unstubAllEnvs())
    cleanUp.defer(() => site.cli.remove())
    site.cli.file(TESTNET_FILE, testnetText(site.spec))
  })
  afterAll(() => cleanUp.disposeAsync())

  // Two sites may be tested side by side, but the tests of one site take turns.
  const inTurn = { concurrent: false }
  test.each(abilities.filter(ability => probes[ability].alone))(`${name}: %s`, inTurn, async ability => {
    await probes[ability].alone?.(site)
  })

  describe('on one testnet', inTurn, () => {
    let record: RunRecord
    beforeAll(async () => {
      // A simulation lasts only as long as its run.
      const isSimulated = name === 'simulator'
      if (!isSimulated) await up(site)
      record = await recordOf(site, { faults: faultsOf(abilities, site) }, '--on', isSimulated ? TESTNET_FILE : 'net')
    }, RUN_WITHIN_MS)

    test.each(abilities.filter(ability => probes[ability].check))(`${name}: %s`, inTurn, async ability => {
      const fault = ability.toLowerCase()
      const window = record.windows.find(each => each.fault === fault)
      if (probes[ability].fault) expect(window?.failures, window ? fault : judge(record).reason).toEqual([])
      await probes[ability].check?.({ site, record, name: fault, node: window?.targets[0] ?? site.victims[0] })
    })
  })
}
