// Finding: the gossip mesh of blocks spans the former cut again.
import type { Finding } from '../../api/verdict.ts'
import { span } from '../../foundation/format.ts'
import { cutUnder, Reachability } from '../connectivity.ts'
import { healedRound, partitions } from './healing.ts'
import type { Observations } from './observations.ts'
import { checkOneHead } from './one-head.ts'
import { finding } from './wording.ts'

const { measured, unknown } = finding('mesh', 'Gossip mesh across the cut')

const isBlockTopic = (topic: string): boolean => /(^|\W)blocks?(\W|$)/.test(topic)

export function checkMesh(observations: Observations): Finding {
  const { faults, record } = observations
  const { withinMs } = record.experiment.heal
  const limit = `a mesh link for blocks over every cut within ${span(withinMs)}`
  if (!faults) return unknown('no fault was injected', { limit })
  if (meshCuts(observations).length === 0) return unknown('no fault cut the mesh', { limit })
  const grafted = graftedAt(observations, faults.to) ?? impliedBySizes(observations)
  if (!grafted) return unknown('neither mesh events nor mesh sizes show it', { limit })
  const { at, evidence } = grafted
  // Blocks also spread outside the mesh: it explains why a network did not heal, and is no fault by itself.
  const isExplanation = checkOneHead(observations).passed === false
  if (at === null) {
    if (isExplanation) return measured(false, { value: 'no mesh link across the cut', limit, evidence })
    const how = healedRound(observations) ? '; blocks arrived without the mesh' : ''
    return unknown(`no mesh link across the cut${how}`, { limit, evidence })
  }
  const took = Math.max(0, at - faults.to)
  if (took > withinMs && !isExplanation)
    return unknown(`after ${span(took)}`, { limit, figures: { tookMs: took }, evidence })
  return measured(took <= withinMs, {
    value: took === 0 ? 'links across the cut were kept' : `after ${span(took)}`,
    limit,
    figures: { tookMs: took },
    evidence,
  })
}

/** Partitions that cut full nodes from each other; light nodes have no mesh. */
const meshCuts = (observations: Observations) =>
  partitions(observations).filter(({ compiled }) =>
    observations.full.some(a => observations.full.some(b => cutUnder([compiled], a, b))),
  )

/** `at` null: no mesh link across appeared until the end of the record. */
type MeshRepair = { readonly at: number | null; readonly evidence: readonly string[] }

/** Returns when the last partition had a mesh link across it, by the mesh events; undefined when no node reported its mesh. */
function graftedAt(observations: Observations, healed: number): MeshRepair | undefined {
  const changes = observations.events('mesh').filter(({ event }) => isBlockTopic(event.topic))
  if (changes.length === 0) return undefined
  let latest = 0
  const evidence: string[] = []
  for (const { compiled } of meshCuts(observations)) {
    const across = changes.flatMap(({ node, event }) => {
      const peer = event.peers
        .map(id => observations.nodeOf(id)?.name)
        .find(name => name && (cutUnder([compiled], node, name) || cutUnder([compiled], name, node)))
      return [{ node, at: event.at, peer }]
    })
    // The last report before the heal still holds at the heal.
    const kept = new Map(across.filter(({ at }) => at < healed).map(change => [change.node, change]))
    const first = [...kept.values(), ...across.filter(({ at }) => at >= healed).sort((a, b) => a.at - b.at)].find(
      ({ peer }) => peer,
    )
    if (!first) return { at: null, evidence: [`${compiled.fault.name}: no mesh link across`] }
    latest = Math.max(latest, first.at)
    evidence.push(`${compiled.fault.name}: ${first.node} grafted ${first.peer}`)
  }
  return { at: latest, evidence }
}

/** A mesh with more peers than a node's own side has must reach across. undefined when the baseline meshes were not so large. */
function impliedBySizes(observations: Observations): MeshRepair | undefined {
  const { nodes, full } = observations
  const faults = meshCuts(observations).map(({ compiled }) => compiled)
  const network = new Reachability(
    nodes.filter(({ name }) => full.includes(name)),
    faults,
  )
  const sideSize = new Map(network.sides().flatMap(side => side.map(name => [name, side.length] as const)))
  const reachesAcross = ({ digests }: Observations['rounds'][number]): boolean =>
    [...digests].some(([node, { mesh }]) =>
      Object.entries(mesh).some(
        ([topic, size]) => isBlockTopic(topic) && size >= (sideSize.get(node) ?? Number.POSITIVE_INFINITY),
      ),
    )
  if (!observations.before.some(reachesAcross)) return undefined
  const round = observations.after.find(reachesAcross)
  return { at: round ? round.at : null, evidence: ['meshes have more peers than a side has nodes'] }
}
