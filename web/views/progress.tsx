// The card that appears during a halt or a partition. It shows the voting power of each side, and what the nodes
// wait for.
import { age, percentText } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import type { ChainProgress, CutSide } from '../../sdk/watch/picture.ts'
import { Card, groupedDigits } from './elements.tsx'

const MAX_ROUND_LINES = 8

export function ProgressCard({ progress, height }: { progress: ChainProgress; height: number | undefined }) {
  const { halt, sides, rounds } = progress
  if (!halt && sides.length === 0) return null
  return (
    <Card id="progress" title={halt ? `The chain has halted at height ${groupedDigits(height)}` : 'Sides of the cut'}>
      {halt && <p class="banner">There has been {halt}.</p>}
      <ul class="sides">
        {sides.map((side, index) => (
          <Side key={side.members.join()} side={side} number={index + 1} />
        ))}
      </ul>
      {rounds.length > 0 && <h3>What the nodes wait for</h3>}
      <ul class="rounds">
        {rounds.slice(0, MAX_ROUND_LINES).map(text => (
          <li key={text}>{text}</li>
        ))}
        {rounds.length > MAX_ROUND_LINES && <li>and {rounds.length - MAX_ROUND_LINES} more</li>}
      </ul>
    </Card>
  )
}

const Side = ({ side: { members, power, hasQuorum, blockAgeMs }, number }: { side: CutSide; number: number }) => (
  <li>
    <header>
      <h3>Side {number}</h3>
      {hasQuorum !== null && (
        <span class={`badge ${hasQuorum ? 'good' : 'bad'}`}>{hasQuorum ? '✓ quorum' : '✗ no quorum'}</span>
      )}
    </header>
    <p>
      <b>{percentText(power)}</b> of the voting power{blockAgeMs !== null && `, last block ${age(blockAgeMs)} ago`}
    </p>
    <p class="note">{listed(members)}</p>
  </li>
)
