// Draws the dashboards as pictures from a running Prometheus, without Grafana (docs/grafana.md).
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Command, InvalidArgumentError } from 'commander'
import { dashboards } from '../../dashboards/source/dashboards.ts'
import { renderDashboard } from '../../dashboards/source/render.ts'
import { startGrafanaPreview } from './preview.ts'
import { queryDashboard } from './queries.ts'

function positive(text: string): number {
  if (!(Number(text) > 0)) throw new InvalidArgumentError('It must be a number above 0.')
  return Number(text)
}
function moment(text: string): number {
  if (Number.isNaN(Date.parse(text))) throw new InvalidArgumentError('It must be a time, such as 2026-05-01T12:00:00Z.')
  return Date.parse(text) / 1_000
}

const names = dashboards.map(({ uid }) => uid.replace('trellis-', ''))
const command = new Command('npm run dashboards --')
  .description('Draws the dashboards from a running Prometheus, one PNG for each.')
  .argument('<testnet>', 'the name of the testnet')
  .argument('[dashboards...]', `some of ${names.join(', ')}`)
  .option('--namespace <name>', 'the namespace of the testnet', 'local')
  .option('--prometheus <url>', 'the address of Prometheus', 'http://127.0.0.1:9090')
  .option('--scrape <seconds>', 'its scrape interval', positive, 5)
  .option('--minutes <number>', 'the length of the time range', positive, 5)
  .option('--until <time>', 'its end (default: now)', moment)
  .option('--open <rows...>', 'the titles of collapsed rows to open')
  .option('--out <folder>', 'where the pictures go', '.trellis/dashboards')
  .parse()
const [testnet = '', ...asked] = command.args
const { namespace, prometheus, scrape, minutes, until, open, out } = command.opts()
const to = Math.floor(until ?? Date.now() / 1_000)
const view = { prometheus, namespace, testnet, from: to - Math.round(minutes * 60), to, scrapeSeconds: scrape }

try {
  const chosen = (asked.length > 0 ? asked : names).map(name => {
    const source = dashboards[names.indexOf(name)]
    if (!source) throw new Error(`there is no dashboard "${name}"; choose from ${names.join(', ')}`)
    return renderDashboard(source)
  })
  // A wrong address or name shows before the slow start.
  await queryDashboard({ ...chosen[0]!, panels: [] }, view)
  mkdirSync(out, { recursive: true })
  const preview = await startGrafanaPreview(console.error)
  try {
    for (const dashboard of chosen) {
      const { panels, png } = await preview.draw(dashboard, view, open)
      const file = join(out, `${dashboard.uid}.png`)
      writeFileSync(file, png)
      const empty = panels.filter(({ isEmpty }) => isEmpty).map(({ title }) => title)
      console.log(`${file}: ${panels.length} panels${empty.length > 0 ? `, without data: ${empty.join(', ')}` : ''}`)
    }
  } finally {
    await preview.close()
  }
} catch (error) {
  const { message, cause } = error as Error
  command.error(
    `error: ${message}${cause instanceof Error && !message.includes(cause.message) ? `\n${cause.message}` : ''}`,
  )
}
