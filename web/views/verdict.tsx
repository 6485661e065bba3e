// The verdict of an experiment: what needs attention first, what passed folded, and a link to the report.
import type { WatchedExperiment } from '../../sdk/watch/picture.ts'
import { type FindingLine, orderedFindings } from '../model/findings.ts'

const looks: Readonly<Record<FindingLine['outcome'], readonly [tone: string, mark: string, spoken: string]>> = {
  failed: ['bad', '✗', 'failed'],
  warning: ['warn', '▲', 'warning'],
  open: ['soft', '○', 'not judged'],
  passed: ['good', '✔', 'passed'],
}

/** `reports`: the path below which the command serves reports. */
export function VerdictCard({ experiment, reports }: { experiment: WatchedExperiment; reports: string }) {
  const { name, message, verdict } = experiment
  const { passed = [], others = [] } = Object.groupBy(orderedFindings(verdict), ({ outcome }) =>
    outcome === 'passed' ? 'passed' : 'others',
  )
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
      <Findings findings={others} />
      {passed.length > 0 && (
        <details>
          <summary>Checks that passed</summary>
          <Findings findings={passed} />
        </details>
      )}
    </>
  )
}

const Findings = ({ findings }: { findings: readonly FindingLine[] }) => (
  <ul class="findings">
    {findings.map(({ outcome, title, value }) => {
      const [tone, mark, spoken] = looks[outcome]
      return (
        <li key={title}>
          <b class={tone} role="img" aria-label={spoken}>
            {mark}
          </b>
          <span>
            {title}
            <span class="soft">{value && `: ${value}`}</span>
          </span>
        </li>
      )
    })}
  </ul>
)
