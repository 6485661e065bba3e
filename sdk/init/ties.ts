// Finds the *ties* for `trellis init` when one Compose project has several chains: which Testnet depends on which, and
// which owns each service. Without them, the written Testnets would be invalid.
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { type Testnet, testnetSchema } from '../../api/testnet/testnet.ts'
import { divideProject } from '../../local/containers/compose/division.ts'
import { type ComposeModel, composeMembers } from '../../local/containers/compose/model.ts'

export interface ChainOfProject {
  readonly name: string
  /** These are the services of the chain's nodes. */
  readonly nodes: readonly string[]
}

export interface ChainTies {
  /** These go into `spec.compose.services`. */
  readonly services: string[]
  readonly dependsOn: string[]
}

/** Returns the ties of each chain, by its name. A service that is connected to no chain is given to the first one. */
export function findTies(model: ComposeModel, chains: readonly ChainOfProject[]): ReadonlyMap<string, ChainTies> {
  const ties = new Map<string, ChainTies>()
  const tiesOf = (name: string): ChainTies => ties.getOrInsert(name, { services: [], dependsOn: [] })
  const [first, second] = chains
  if (!first || !second) return ties
  const members = composeMembers(model)
  const divide = () =>
    divideProject(
      chains.map(chain => outlineOf(chain, tiesOf(chain.name))),
      members,
    )
  const waitsFor = (name: string, other: string): boolean =>
    name === other || tiesOf(name).dependsOn.some(each => waitsFor(each.split('/')[0] ?? '', other))
  // Dependencies are added one at a time, because each changes the order of the chains, and so the owners of services.
  for (;;) {
    const { lacking, unclear } = divide()
    // A dependency that would close a cycle is left out. Trellis then refuses the file, and names what is missing.
    const possible = lacking.filter(({ testnet, owner }) => !waitsFor(owner, testnet))
    const next = possible.find(({ isNode }) => isNode) ?? possible[0]
    if (!next) {
      tiesOf(first.name).services.push(...unclear)
      return ties
    }
    const { testnet, owner, member, isNode } = next
    tiesOf(testnet).dependsOn.push(`${owner}/${member.name}`)
    if (!isNode && !tiesOf(owner).services.includes(member.service)) tiesOf(owner).services.push(member.service)
  }
}

/** Returns a Testnet with only those fields that divide a project. */
function outlineOf({ name, nodes }: ChainOfProject, { services, dependsOn }: ChainTies): Testnet {
  const group = { name: 'nodes', role: 'validator', containers: { services: nodes, port: 1 } }
  const outline = testnetSchema.parse({
    apiVersion: API_VERSION,
    kind: 'Testnet',
    metadata: { name },
    spec: { groups: [group] },
  })
  return { ...outline, spec: { ...outline.spec, compose: { files: [], services }, dependsOn } }
}
