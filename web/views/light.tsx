// What the light node of this page knows.
import type { SyncOffence } from '../../node/sync/offences.ts'
import type { LightState, LightStatus } from '../light/messages.ts'
import { Card, Fact, grouped, HashLink, type OnLookUp, Verified } from './elements.tsx'

const lies: Partial<Record<SyncOffence, string>> = {
  'sync-invalid-headers': 'invalid headers',
  'sync-wrong-body': 'a body that does not match its header',
  'sync-wrong-proof': 'a forged proof',
}

export const LightCard = ({ light, onLookUp }: { light: LightState; onLookUp: OnLookUp }) => (
  <Card id="light" title="Light node" beside={light.kind === 'running' && light.status.head.height > 0 && <Verified />}>
    {light.kind === 'starting' && <p class="note">Starting.</p>}
    {light.kind === 'stopped' && <p class="note">The light node does not run: {light.reason}.</p>}
    {light.kind === 'running' && <Following status={light.status} onLookUp={onLookUp} />}
  </Card>
)

function Following({ status, onLookUp }: { status: LightStatus; onLookUp: OnLookUp }) {
  const { head, finalized, sources, liars, restoredHeight, failure } = status
  return (
    <>
      <dl class="facts halves">
        {Object.entries({ Head: head, Finalized: finalized }).map(([name, { hash, height }]) => (
          <Fact key={name} name={name}>
            <b>{grouped(height)}</b> {height > 0 && <HashLink hash={hash} onLookUp={onLookUp} />}
          </Fact>
        ))}
      </dl>
      <p class="note">
        {sources.length > 0
          ? `This page checks the headers and finality votes that it gets from ${sources.join(', ')}.`
          : `Waiting for a full node${failure && ` (${failure})`}.`}
        {restoredHeight > 0 && ` It continued from height ${grouped(restoredHeight)} of an earlier visit.`}
      </p>
      <div role="alert">
        {liars.map(({ node, offence }) => (
          <p key={node} class="banner">
            {node} sent {lies[offence]}, and is no longer followed.
          </p>
        ))}
      </div>
    </>
  )
}
