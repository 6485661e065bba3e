// The verdict of an experiment: its groups of findings, folded where all passed, the remarks, and a link to the report.
import type { WatchedExperiment } from '../../sdk/watch/picture.ts'
import { type VerdictLine, verdictSections } from '../../sdk/watch/verdict-sections.ts'

const looks: Readonly<Record<VerdictLine['outcome'], readonly [tone: string, mark: string]>> = {
  failed: ['bad', '✗'],
  unknown: ['warn', '○'],
  passed: ['good', '✔'],
  remark: ['soft', '-'],
}

/** `reports` is the path below which the command serves the reports. */
export function VerdictCard({ experiment, reports }: { experiment: WatchedExperiment; reports: string }) {
  const { name, message, verdict } = experiment
  return (
    <>
      <header>
        <h3>Verdict of {name}</h3>
        {verdict.length > 0 && (
          <a class="link" href={`${reports}${name}`} target="_blank" rel="noreferrer">
            Open the report
          </a>
        )}
      </header>
      <p>{message}</p>
      {verdictSections(verdict).map(({ title, outcome, lines }) => (
        <details key={title} open={outcome === 'failed' || outcome === 'unknown'}>
          <summary>
            {title} {outcome !== 'remark' && <Mark outcome={outcome} />}
          </summary>
          <Findings findings={lines} />
        </details>
      ))}
    </>
  )
}

const Mark = ({ outcome }: Pick<VerdictLine, 'outcome'>) => (
  <b class={looks[outcome][0]} role="img" aria-label={outcome}>
    {looks[outcome][1]}
  </b>
)

const Findings = ({ findings }: { findings: readonly VerdictLine[] }) => (
  <ul class="findings">
    {findings.map(({ outcome, title, value }) => (
      <li key={title}>
        <Mark outcome={outcome} />
        <span>
          {title}
          <span class="soft">{value && `: ${value}`}</span>
        </span>
      </li>
    ))}
  </ul>
)
