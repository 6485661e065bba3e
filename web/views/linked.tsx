// The testnets that belong together, each with a link to its page, and the transfers between them.
import { activeFaultsText, latestRoutes, transferCounts } from '../../sdk/watch/linked.ts'
import { testnetNameOf, type WatchState } from '../../sdk/watch/state.ts'
import { Card, groupedDigits, Table } from './elements.tsx'

export function LinkedCard({ dashboard: { linked, testnet, picture } }: { dashboard: WatchState }) {
  const experiments = picture?.experiments ?? []
  const routes = latestRoutes(experiments)
  return (
    <Card id="linked" title={`${linked.length} testnets`}>
      <Table columns={['Testnet', 'State', 'Nodes ready', 'Height', 'Finalized', 'Faults']}>
        {linked.map(({ key, state, tone, figures }) => (
          <tr key={key}>
            <td>
              <a class="link" href={`${location.hash.split('/')[0]}/${key}`} aria-current={key === testnet && 'page'}>
                {testnetNameOf(key)}
              </a>
            </td>
            <td class={tone}>{state}</td>
            <td>{figures ? `${figures.ready} of ${figures.nodes}` : '–'}</td>
            <td>{groupedDigits(figures?.height?.max)}</td>
            <td>{groupedDigits(figures?.finalized)}</td>
            <td class="warn">{activeFaultsText(testnetNameOf(key), experiments)}</td>
          </tr>
        ))}
      </Table>
      {routes.length > 0 && (
        <Table columns={['Bridge', 'Sent', 'Arrived', 'Refunded', 'Pending']}>
          {routes.map(route => (
            <tr key={`${route.bridge} ${route.from}`}>
              <td>
                {route.bridge}: {route.from} → {route.to} {route.isStale && <span class="warn">stale</span>}
              </td>
              {transferCounts.map(count => (
                <td key={count}>{groupedDigits(route[count])}</td>
              ))}
            </tr>
          ))}
        </Table>
      )}
    </Card>
  )
}
