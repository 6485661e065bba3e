// The latest blocks of all chains, and which of their headers the light node has verified.
import { PAGE_BLOCKS } from '../../sdk/watch/picture.ts'
import type { PageState } from '../store.ts'
import { BranchName, Card, grouped, HashLink, type OnLookUp, Table } from './elements.tsx'

export function BlocksCard({ state: { dashboard, light }, onLookUp }: { state: PageState; onLookUp: OnLookUp }) {
  const verified = light.kind === 'running' ? light.status.verified : []
  const onlyChainOf = (heads: readonly string[]) => {
    const chains = dashboard.blockBranches.filter(({ hash }) => heads.includes(hash))
    return dashboard.blockBranches.length > 1 && chains.length === 1 && <BranchName branch={chains[0]!} />
  }
  return (
    <Card id="blocks" title="Latest blocks">
      <Table columns={['Height', 'Hash', 'Producer', light.kind === 'absent' ? 'Transactions' : 'Header']}>
        {dashboard.blocks.slice(0, PAGE_BLOCKS).map(({ hash, height, producer, producerName, transactions, heads }) => (
          <tr key={hash}>
            <td>
              {grouped(height)} {onlyChainOf(heads)}
            </td>
            <td>
              <HashLink hash={hash} onLookUp={onLookUp} />
            </td>
            <td>{producerName ?? <span class="hash">{producer.slice(0, 8)}</span>}</td>
            {light.kind === 'absent' ? (
              <td>{grouped(transactions)}</td>
            ) : verified.some(own => own.hash === hash && own.height === height && own.producer === producer) ? (
              <td class="verified">✓ verified</td>
            ) : (
              <td class="soft">reported</td>
            )}
          </tr>
        ))}
      </Table>
    </Card>
  )
}
