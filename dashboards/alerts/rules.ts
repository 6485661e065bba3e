// Generates the rule file for Prometheus from the alerts.
import { stringify } from 'yaml'
import type { AlertGroup } from './alert.ts'
import { faultAlerts, operatorAlerts } from './machinery.ts'
import { testnetAlerts } from './testnet.ts'

const alertGroups: readonly AlertGroup[] = [testnetAlerts, faultAlerts, operatorAlerts]
export const alerts = alertGroups.flatMap(group => group.alerts)

/** Returns the path of an alert's runbook. The chart's value `prometheusRule.runbooks` sets the base URL. */
export const runbook = (alert: string): string => `docs/alerts/${alert}.md`

/** Returns the text of trellis.rules.yaml. */
export function ruleFile(): string {
  const groups = alertGroups.map(group => ({
    name: group.name,
    rules: group.alerts.map(({ name, severity, expression, for: lasting, summary, description }) => ({
      alert: name,
      expr: expression,
      ...(lasting !== undefined && { for: lasting }),
      labels: { severity },
      annotations: { summary, description, runbook_url: runbook(name) },
    })),
  }))
  return `# Generated from dashboards/alerts by \`npm run generate\`.\n${stringify({ groups }, { lineWidth: 0 })}`
}
