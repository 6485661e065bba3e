// The card with the drawing of the network. The list of nodes above the drawing and the legend below it give the same
// information to users of keyboards and screen readers.
import { useEffect, useMemo, useRef } from 'preact/hooks'
import { isService } from '../../api/testnet/roles.ts'
import { branchByNode, chainsOf } from '../../chaos/model/chain/branches.ts'
import { type NetworkLayout, networkLayout } from '../../chaos/report/charts/network-layout.ts'
import { plural } from '../../foundation/text/format.ts'
import { faultsInForce, type TestnetPicture } from '../../sdk/watch/picture.ts'
import { type CutInForce, cutInForce, groupedNodes } from '../model/cut.ts'
import { MAX_LINKED_NODES, type PageState, type PageStore } from '../state/store.ts'
import { BranchName, Card, groupedDigits, mounted, useSize } from './elements.tsx'
import { BlockFlights } from './flights.ts'
import { drawNetwork } from './network-drawing.ts'

/** A click selects a node if it is at most this many pixels from the node's middle. */
const REACH = 24
/** The key lists at most this many branches. */
const MAX_LISTED = 8

interface NetworkProps {
  readonly store: PageStore
  readonly state: PageState
  readonly picture: TestnetPicture
}

export function NetworkCard(props: NetworkProps) {
  const { store, state, picture } = props
  const { branches } = state.dashboard
  const branchOf = useMemo(() => branchByNode(branches), [branches])
  const options = useMemo(
    () =>
      picture.nodes.map(({ name, state }) => (
        <option key={name} value={name}>{`${name} (${branchOf.get(name)?.name ?? state})`}</option>
      )),
    [picture, branchOf],
  )
  const silent = picture.nodes.filter(node => node.head === null && !isService(node)).length
  const cut = useMemo(() => cutInForce(faultsInForce(picture)), [picture])
  const links = [...state.links].flatMap(([a, peers]) => peers.map(b => [a, b] as const))
  const hasLinkBetweenChains = links.some(([a, b]) => branchOf.get(a) !== branchOf.get(b) && !cut?.areSeparated(a, b))
  const chooser = (
    <select aria-label="Node" value={state.dashboard.node} onChange={event => store.select(event.currentTarget.value)}>
      <option value="">Select a node</option>
      {options}
    </select>
  )
  return (
    <Card id="network" title="Network" beside={chooser}>
      <NetworkCanvas {...props} cut={cut} />
      <ul class="key">
        {branches.slice(0, MAX_LISTED).map(branch => (
          <li key={branch.hash}>
            <BranchName branch={branch} /> {plural(branch.count, 'node')} at height {groupedDigits(branch.height)}
            {branch.isBehind && ', before the fork'}
          </li>
        ))}
        {silent > 0 && (
          <li>
            <span class="branch-name unknown">?</span> {silent} without an answer
          </li>
        )}
        {cut && (
          <li>
            <span class="dashes bad" />{' '}
            {cut.sides ? 'the cut: nothing passes between the sides' : 'cut off from each other'}
          </li>
        )}
        {hasLinkBetweenChains && branches.length > 1 && (
          <li>
            <span class="dashes" /> link between chains
          </li>
        )}
        {picture.nodes.length > MAX_LINKED_NODES && <li>links of {MAX_LINKED_NODES} nodes are shown</li>}
      </ul>
    </Card>
  )
}

function NetworkCanvas({
  store,
  state: { dashboard, links },
  picture,
  cut,
}: NetworkProps & { cut: CutInForce | undefined }) {
  const { nodes } = picture
  const still = useRef<HTMLCanvasElement>(null)
  const moving = useRef<HTMLCanvasElement>(null)
  const flights = useRef<BlockFlights>(null)
  const { width, height } = useSize(still)
  const { branches, detail } = dashboard
  const selected = dashboard.node
  const layout = useMemo(() => networkLayout(groupedNodes(nodes, cut), width, height), [nodes, cut, width, height])

  useEffect(() => {
    if (width === 0 || mounted(still).clientWidth === 0) return
    const branchOf = branchByNode(branches)
    const names = new Map(nodes.map(({ peerId, name }) => [peerId, name]))
    const shown = new Map(links)
    if (detail)
      shown.set(
        detail.node,
        detail.peers.map(({ id, name }) => names.get(id) ?? name),
      )
    drawNetwork(mounted(still), { layout, branchOf, links: shown, selected, cut })
    flights.current ??= new BlockFlights(mounted(moving))
    store.onBlock = (sender, node) => {
      const to = layout.nodes.get(node)
      const branch = branchOf.get(node)
      const from = sender === 'self' ? to : layout.nodes.get(names.get(sender) ?? sender)
      if (from && to && branch) flights.current?.add({ from, to, branch: branch.colour, nodeRadius: layout.nodeRadius })
    }
  }, [store, width, layout, cut, nodes, branches, links, detail, selected])

  return (
    <div
      class="canvases"
      role="img"
      aria-label={`${plural(nodes.length, 'node')} in ${plural(layout.regions.length, cut?.sides ? 'side' : 'region')}, on ${plural(chainsOf(branches).length, 'chain')}`}
    >
      <canvas ref={still} />
      <canvas
        ref={moving}
        onClick={event => store.select(nodeAt(layout, event))}
        onPointerMove={event => event.currentTarget.setAttribute('title', nodeAt(layout, event))}
      />
    </div>
  )
}

/** Returns the name of the nearest node within reach of the pointer, or the empty string. */
function nodeAt({ nodes }: NetworkLayout, { offsetX, offsetY }: MouseEvent): string {
  let nearest = { name: '', distance: REACH }
  for (const [name, { x, y }] of nodes) {
    const distance = Math.hypot(x - offsetX, y - offsetY)
    if (distance < nearest.distance) nearest = { name, distance }
  }
  return nearest.name
}
