// The selected node as it reports itself: its chain, mesh, peers and log.
import { useEffect } from 'preact/hooks'
import type { NodeDetail } from '../../sdk/watch/picture.ts'
import type { WatchState } from '../../sdk/watch/state.ts'
import { Card, Fact, groupedDigits, HashLink, type OnLookUp, Table } from './elements.tsx'

type OnSelect = (node: string) => void
/** Returns the height that the node itself reports. What its peers know may be a minute old. */
type HeightOf = (node: string | null) => number | null | undefined

export function NodeCard({
  dashboard,
  onSelect,
  onLookUp,
}: {
  dashboard: WatchState
  onSelect: OnSelect
  onLookUp: OnLookUp
}) {
  const { picture, detail } = dashboard
  const node = picture?.nodes.find(({ name }) => name === dashboard.node)
  useEffect(() => {
    if (node?.name) document.querySelector('#node dl')?.scrollIntoView({ block: 'nearest' })
  }, [node?.name])
  if (!node) return null
  const meshes = Object.entries(node.meshes ?? {}).map(([topic, size]) => `${topic} ${size}`)
  const heightOf: HeightOf = peer => picture?.nodes.find(({ name }) => name === peer)?.height
  const close = (): void => {
    onSelect('')
    document.querySelector<HTMLElement>('#network select')?.focus()
  }
  return (
    <Card
      id="node"
      title={node.name}
      beside={
        <button type="button" onClick={close}>
          Close
        </button>
      }
    >
      <dl class="facts">
        <Fact name="State">{[node.state, node.reason].filter(Boolean).join(': ')}</Fact>
        <Fact name="Role">{node.role}</Fact>
        <Fact name="Region">{node.region}</Fact>
        <Fact name="Reported head">
          {groupedDigits(node.height)} {node.head && <HashLink hash={node.head} onLookUp={onLookUp} />}
        </Fact>
        <Fact name="Finalized">{groupedDigits(node.finalized)}</Fact>
        <Fact name="Restarts">{node.restarts}</Fact>
        <Fact name="Mesh peers">{meshes.join(', ') || '–'}</Fact>
      </dl>
      {detail?.node === node.name && <PeersAndLog detail={detail} heightOf={heightOf} onSelect={onSelect} />}
    </Card>
  )
}

const PeersAndLog = ({
  detail: { peers, peersError, log },
  heightOf,
  onSelect,
}: {
  detail: NodeDetail
  heightOf: HeightOf
  onSelect: OnSelect
}) => (
  <>
    {peers.length === 0 ? (
      <p class="note">{peersError || 'It has no peers.'}</p>
    ) : (
      <Table columns={['Peer', 'Direction', 'Score', 'Round trip', 'Height']}>
        {peers.map(({ id, name, direction, reachable, score, latencyMs, head }) => (
          <tr key={id}>
            <td>
              {name ? (
                <button type="button" class="link" onClick={() => onSelect(name)}>
                  {name}
                </button>
              ) : (
                id.slice(-8)
              )}
            </td>
            <td>{reachable === false ? `${direction}, behind NAT` : direction}</td>
            <td>{score.toFixed(1)}</td>
            <td>{latencyMs === null ? '–' : `${Math.round(latencyMs)} ms`}</td>
            <td>{groupedDigits(heightOf(name) ?? head?.height)}</td>
          </tr>
        ))}
      </Table>
    )}
    <section class="log" aria-label="Log">
      <pre>{log.join('\n') || 'Nothing is logged yet.'}</pre>
    </section>
  </>
)
