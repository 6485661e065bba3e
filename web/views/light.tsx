// The card that shows what the page's own light node has verified, and which nodes it follows.
import type { SyncOffence } from '../../node/sync/offences.ts'
import type { PageTransport } from '../../sdk/watch/page-transport.ts'
import type { LightState, LightStatus } from '../light/messages.ts'
import { Card, Fact, groupedDigits, HashLink, type OnLookUp, Verified } from './elements.tsx'

const lies: Partial<Record<SyncOffence, string>> = {
  'sync-invalid-headers': 'invalid headers',
  'sync-wrong-body': 'a body that does not match its header',
  'sync-wrong-proof': 'a forged proof',
}

const transportNames: Readonly<Record<PageTransport, string>> = {
  websocket: 'Peers over WebSocket',
  webrtc: 'Peers over WebRTC',
  relay: 'Nodes asked through the command',
}

interface LightProps {
  readonly transport: PageTransport
  readonly onLookUp: OnLookUp
}

export const LightCard = ({ light, ...rest }: LightProps & { light: LightState }) => (
  <Card id="light" title="Light node" beside={light.kind === 'running' && light.status.head.height > 0 && <Verified />}>
    {light.kind === 'starting' && <p class="note">Starting.</p>}
    {light.kind === 'stopped' && <p class="note">The light node does not run: {light.reason}.</p>}
    {light.kind === 'running' && <Following status={light.status} {...rest} />}
  </Card>
)

function Following({ status, transport, onLookUp }: LightProps & { status: LightStatus }) {
  const { head, finalized, sources, liars, restoredHeight, failure } = status
  return (
    <>
      <dl class="facts halves">
        {Object.entries({ Head: head, Finalized: finalized }).map(([name, { hash, height }]) => (
          <Fact key={name} name={name}>
            <b>{groupedDigits(height)}</b> {height > 0 && <HashLink hash={hash} onLookUp={onLookUp} />}
          </Fact>
        ))}
      </dl>
      <dl class="facts sources">
        <Fact name={transportNames[transport]}>
          {sources.toSorted().map(node => (
            <span key={node} class="badge">
              {node}
            </span>
          ))}
          {sources.length === 0 && 'Waiting for a full node'}
        </Fact>
      </dl>
      {sources.length === 0 && failure && (
        <p class="note">
          {failure}.
          {transport !== 'relay' && (
            <>
              {' '}
              On another machine, use <code>--transport relay</code>.
            </>
          )}
        </p>
      )}
      <p class="note">
        This page checks headers and finality votes itself.
        {restoredHeight > 0 && ` It continued from height ${groupedDigits(restoredHeight)} of an earlier visit.`}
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
