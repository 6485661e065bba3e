// Shows the linked testnets, which are the chains of one run, and the transfers over the bridges between them.
import { Fragment, createElement as h } from 'react'
import type { RouteProgress } from '../../../api/testnet/bridge.ts'
import { latestRoutes } from '../../../sdk/watch/linked.ts'
import type { LinkedTestnetRow } from '../../../sdk/watch/picture.ts'
import type { WatchState } from '../../../sdk/watch/state.ts'
import { SectionHeading } from '../../components/heading.ts'
import { Area } from '../../components/layout.ts'
import { DataTable } from '../../components/table.ts'
import { linkedColumns, routeColumns } from '../../model/columns/linked.ts'

interface LinkedProps {
  readonly state: WatchState
  /** The tables share this many rows with their heading, and the testnets get room first. The heading always stays. */
  readonly maxRows: number
}

/** Shows nothing for a testnet that is alone. */
export function LinkedTestnetTables({ state, maxRows }: LinkedProps) {
  const { linked, picture } = state
  if (linked.length === 0) return null
  const routes = latestRoutes(picture?.experiments ?? [])
  const testnetRows = tableHeight(linked.length, maxRows - 1)
  const routeRows = tableHeight(routes.length, maxRows - 1 - testnetRows)
  const shownCount = Math.max(0, testnetRows - 1) + Math.max(0, routeRows - 1)
  const hiddenCount = linked.length + routes.length - shownCount
  const hint = hiddenCount > 0 ? `${hiddenCount} more; tab opens the next` : 'tab opens the next'
  return h(
    Fragment,
    null,
    h(SectionHeading, { title: `${linked.length} testnets`, hint }),
    h(
      Area,
      { flexGrow: 0, flexBasis: testnetRows },
      h(DataTable<LinkedTestnetRow>, { rows: linked, columns: linkedColumns(state) }),
    ),
    h(
      Area,
      { flexGrow: 0, flexBasis: routeRows },
      h(DataTable<RouteProgress>, { rows: routes, columns: routeColumns }),
    ),
  )
}

/** Returns the height of a table with its header, or 0 if it could show only the header. */
function tableHeight(rowCount: number, maxRows: number): number {
  const height = Math.min(rowCount + 1, maxRows)
  return height > 1 ? height : 0
}
