// The whole page: header, key figures and cards.
import { useState } from 'preact/hooks'
import { FAR_APART_BLOCKS } from '../../chaos/model/chain/branches.ts'
import { age } from '../../foundation/text/format.ts'
import { faultsInForce, type TestnetPicture } from '../../sdk/watch/picture.ts'
import { testnetNameOf, type WatchState } from '../../sdk/watch/state.ts'
import type { PageState, PageStore } from '../state/store.ts'
import { BlocksCard } from './blocks.tsx'
import { ChainsCard } from './chains.tsx'
import { Fact, groupedDigits } from './elements.tsx'
import { EventsCard } from './events.tsx'
import { ExperimentCard } from './experiment.tsx'
import { LightCard } from './light.tsx'
import { LinkedCard } from './linked.tsx'
import { LookupDialog, LookupForm } from './lookup.tsx'
import { NetworkCard } from './network.tsx'
import { NodeCard } from './node.tsx'
import { ProgressCard } from './progress.tsx'

export function TestnetPage({ store, state }: { store: PageStore; state: PageState }) {
  const [query, setQuery] = useState('')
  const { dashboard, history, light } = state
  const { picture, lost, place } = dashboard
  const [tone, summary] = summaryOf(dashboard)
  return (
    <>
      <header class="top">
        <img src="/icon.svg" alt="Trellis" width={36} height={36} />
        <div>
          <h1>{testnetNameOf(dashboard.testnet)}</h1>
          <p class="note">on {place}</p>
        </div>
        <p id="summary" role="status" class={`badge ${tone}`}>
          {summary}
        </p>
        <LookupForm onLookUp={setQuery} />
      </header>
      <p role="alert" class="banner">
        {lost?.reason ?? (picture?.note || undefined)}
      </p>
      {picture && (
        <main class={lost ? 'stale' : ''}>
          {dashboard.linked.length > 0 && <LinkedCard dashboard={dashboard} />}
          <KeyFigures picture={picture} stillMs={history.at(-1)?.stillMs} />
          <div class="column">
            {picture.progress && <ProgressCard progress={picture.progress} height={picture.report.height?.max} />}
            <NetworkCard store={store} state={state} picture={picture} />
            <NodeCard dashboard={dashboard} onSelect={node => store.select(node)} onLookUp={setQuery} />
            <ChainsCard history={history} nodeCount={picture.nodes.length} />
          </div>
          <div class="column side">
            <ExperimentCard socket={store.socket} picture={picture} />
            {light.kind !== 'absent' && (
              <LightCard light={light} transport={store.socket.greeting.transport} onLookUp={setQuery} />
            )}
            <BlocksCard state={state} onLookUp={setQuery} />
            <EventsCard events={dashboard.events} />
          </div>
        </main>
      )}
      {query && <LookupDialog store={store} query={query} onLookUp={setQuery} />}
    </>
  )
}

/** Returns the badge at the top. Screen readers announce every change of it, so it has no heights and no countdown. */
function summaryOf({ picture, lost, linked }: WatchState): readonly [tone: string, text: string] {
  if (lost) return ['bad', 'Out of date']
  if (!picture) return ['', 'Connecting']
  const { headCount, height } = picture.report
  const spread = height ? height.max - height.min : 0
  const lag = headCount === 1 && spread >= FAR_APART_BLOCKS ? [`heads are ${groupedDigits(spread)} blocks apart`] : []
  const faults = faultsInForce(picture).map(({ name, sides }) =>
    sides.length > 1 ? `a partition cuts ${sides.join(' from ')} nodes` : `fault “${name}” in force`,
  )
  const chains =
    ['No node answers', linked.length > 0 ? 'No fork' : 'One chain'][headCount] ?? `Split into ${headCount} chains`
  const remarks = [...lag, ...faults]
  if (picture.progress?.halt) return ['bad', ['Halted', ...(headCount > 1 ? [chains] : []), ...remarks].join(' · ')]
  return [headCount === 1 && remarks.length === 0 ? 'good' : 'warn', [chains, ...remarks].join(' · ')]
}

const KeyFigures = ({
  picture: { report, nodes, progress },
  stillMs,
}: {
  picture: TestnetPicture
  stillMs: number | undefined
}) => (
  <dl class="key-figures">
    <Fact name="Nodes ready">
      {groupedDigits(report.ready)} <small>of {groupedDigits(report.nodes)}</small>
    </Fact>
    <Fact name="Height">{groupedDigits(report.height?.max)}</Fact>
    <Fact name="Last block">
      <BlockAge ms={progress?.blockAgeMs} isHalted={Boolean(progress?.halt)} />
    </Fact>
    <Fact name="Finalized">
      {groupedDigits(report.finalized)}{' '}
      {stillMs !== undefined && <small class="warn">▲ still for {age(stillMs)}</small>}
    </Fact>
    {progress?.calendar?.next && (
      <Fact name="Next boundary">
        {progress.calendar.next.name} <small>in {progress.calendar.next.distance}</small>
      </Fact>
    )}
    <Fact name="Deepest reorg">
      <Largest values={nodes.map(node => node.deepestReorg)} unit="block" />
    </Fact>
    <Fact name="Largest pool">
      <Largest values={nodes.map(node => node.pool)} unit="transaction" />
    </Fact>
  </dl>
)

function BlockAge({ ms = null, isHalted }: { ms: number | null | undefined; isHalted: boolean }) {
  if (ms === null) return '–'
  return (
    <>
      <span class={isHalted ? 'bad' : ''}>{age(ms)}</span> <small>ago</small>
    </>
  )
}

function Largest({ values, unit }: { values: readonly (number | null)[]; unit: string }) {
  const known = values.filter(value => value !== null)
  const most = Math.max(...known)
  if (known.length === 0) return '–'
  return (
    <>
      {groupedDigits(most)} <small class="unit">{most === 1 ? unit : `${unit}s`}</small>
    </>
  )
}

export const NoAccess = () => (
  <main class="card no-access">
    <h1>This address does not open a testnet</h1>
    <p>
      Its token is missing or out of date, or too many pages are open. Use the whole address that{' '}
      <code>trellis open</code> printed.
    </p>
  </main>
)
