// The latest blocks of all chains, and which of their headers the light node has verified.
import { PAGE_BLOCKS } from '../../sdk/watch/picture.ts'
import type { PageState } from '../state/store.ts'
import { BranchName, Card, groupedDigits, HashLink, type OnLookUp, Table } from './elements.tsx'

export function BlocksCard({ state: { dashboard, light }, onLookUp }: { state: PageState; onLookUp: OnLookUp }) {
  const verified = light.kind === 'running' ? light.status.verified : []
  const onlyChainOf = (heads: readonly string[]) => {
    const [chain, another] = dashboard.blockBranches.filter(({ hash }) => heads.includes(hash))
    return dashboard.blockBranches.length > 1 && chain && !another && <BranchName branch={chain} />
  }
  const headerCell = (hash: string, height: number, producer: string) => {
    const isVerified = verified.some(view => view.hash === hash && view.height === height && view.producer === producer)
    return isVerified ? <td class="verified">✓ verified</td> : <td class="soft">reported</td>
  }
  return (
    <Card id="blocks" title="Latest blocks">
      <Table columns={['Height', 'Hash', 'Producer', light.kind === 'absent' ? 'Transactions' : 'Header']}>
        {dashboard.blocks.slice(0, PAGE_BLOCKS).map(({ hash, height, producer, producerName, transactions, heads }) => (
          <tr key={hash}>
            <td>
              {groupedDigits(height)} {onlyChainOf(heads)}
            </td>
            <td>
              <HashLink hash={hash} onLookUp={onLookUp} />
            </td>
            <td>{producerName ?? <span class="hash">{producer.slice(0, 8)}</span>}</td>
            {light.kind === 'absent' ? <td>{groupedDigits(transactions)}</td> : headerCell(hash, height, producer)}
          </tr>
        ))}
      </Table>
    </Card>
  )
}
