// Draws the runs of a search on a file with several Testnets. Every run starts all of them. The target of the faults
// rotates from run to run: first the links and relayers of each testnet that depends on another, and then the nodes of
// each testnet, as in a search of that testnet alone.

import { joinTestnets, neededTestnets, testnetsIn } from '../../api/testnet/several-testnets.ts'
import { drawBetween } from '../../chaos/explore/between.ts'
import type { Candidate } from '../../chaos/explore/candidate.ts'
import type { SearchPlan } from '../../chaos/explore/search.ts'
import { Chance } from '../../foundation/math/chance.ts'
import { required } from '../../foundation/required.ts'
import { plannedFacts } from '../../testnet/experiments/facts.ts'
import { assertAlone } from '../documents.ts'
import { type Drawing, drawingFor } from './drawing.ts'
import type { ExploreSettings, SearchedTestnet } from './settings.ts'

/** Works like `drawingFor`, for several testnets. It draws no crash points. */
export function drawingForSeveral(searched: SearchedTestnet, settings: ExploreSettings, limitMs: number): Drawing {
  const flags = { '--limits': settings.limits, '--crash-points': settings.crashPoints }
  for (const [flag, value] of Object.entries(flags)) if (value) assertAlone(searched.testnet, `a search with ${flag}`)
  const members = testnetsIn(searched.written).map((member, index, all) => ({
    ...searched,
    testnet: joinTestnets(testnetsIn(searched.testnet), member.metadata.name),
    written: { ...member, others: all.toSpliced(index, 1) },
  }))
  const drawings = members.map(member => drawingFor(member, settings, limitMs))
  const dependents = members.filter(({ testnet }) => neededTestnets(testnet).length > 0)
  const { check, goals, ...first } = required(drawings[0], 'the drawing of the first testnet')
  const kinds = [...goals.kinds, ...(dependents.length > 0 && !settings.faults ? ['link'] : [])]
  const planOf: Drawing['planOf'] = (state, leftMs) => {
    // Each plan sees the state of the whole search, but has its own kinds that cannot be drawn.
    const views: (typeof state)[] = members.map(() =>
      Object.assign(Object.create(state), { notDrawn: Object.create(state.notDrawn), crashPoints: [] }),
    )
    const plans = drawings.map((drawing, index) =>
      drawing.planOf(required(views[index], 'the state of testnet', index), leftMs),
    )
    for (const [kind, why] of Object.entries(required(views[0], 'the state of the first testnet').notDrawn))
      if (views.every(({ notDrawn }) => kind in notDrawn)) state.notDrawn[kind] = why
    const between = dependents.map(({ testnet, written }): SearchPlan['draw'] => turn => {
      const {
        apiVersion,
        metadata: { name },
      } = testnet
      const faults = drawBetween(plannedFacts(testnet), kinds, new Chance(`${state.seed}/${name}/${turn}`))
      const experiment: Candidate['experiment'] = {
        apiVersion,
        kind: 'ChaosExperiment',
        metadata: { name: 'drawn' },
        spec: { testnet: name, faults },
      }
      const checked = faults.length > 0 && check({ testnet: written, experiment })
      return typeof checked === 'object' ? { ...checked, values: {} } : undefined
    })
    const draws = [...between, ...plans.map(({ draw }) => draw)]
    return {
      ...required(plans[0], 'the plan of the first testnet'),
      draw(number) {
        const drawInTurn = required(draws[number % draws.length], 'the drawing of run', number)
        const drawn = drawInTurn(Math.floor(number / draws.length))
        // A theme counts towards a pass only once the last testnet has had it too.
        if (!drawn || (number + 1) % draws.length === 0) return drawn
        const { theme: _, ...withoutTheme } = drawn
        return withoutTheme
      },
    }
  }
  return { ...first, check, goals: { ...goals, kinds }, planOf }
}
