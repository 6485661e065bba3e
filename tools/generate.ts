// Writes all generated files: `node tools/generate.ts`. With --check it writes nothing and fails when one is stale.
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { ruleFile } from '../dashboards/alerts/rules.ts'
import { dashboardFiles } from '../dashboards/source/dashboards.ts'
import { chartPage } from './generate/chart-page.ts'
import { chartValuesFiles } from './generate/chart-values.ts'
import { commandPage } from './generate/command-page.ts'
import { crdTemplates, fieldPolicyTemplate } from './generate/crds.ts'
import { decisionIndex } from './generate/decision-index.ts'
import { editorFiles } from './generate/editor-schemas.ts'
import { faultPages } from './generate/fault-pages.ts'
import { finishPages } from './generate/field-lists.ts'
import { grpcProtocol } from './generate/grpc-protocol.ts'
import { metricsPage } from './generate/metrics-page.ts'
import { privilegedFieldsInCel } from './generate/privileged-fields.ts'
import { referencePages } from './generate/reference-pages.ts'
import { reportScript } from './generate/report-script.ts'

const root = join(import.meta.dirname, '..')
const rules = ruleFile()
const files: Record<string, string> = {
  'dashboards/alerts/trellis.rules.yaml': rules,
  'charts/trellis/files/alerts/trellis.rules.yaml': rules,
  'charts/trellis/files/privileged-fields.cel': privilegedFieldsInCel(),
  'chaos/report/html/timeline/script.ts': reportScript(),
  ...finishPages({
    'docs/adr/README.md': decisionIndex(),
    'docs/reference/chart.md': chartPage(),
    'docs/reference/cli.md': commandPage(),
    'docs/reference/metrics.md': metricsPage(),
    ...referencePages(),
    ...faultPages(),
  }),
  'node/stacks/kademlia/protocol/protocol.json': grpcProtocol(),
  ...chartValuesFiles(),
  ...crdTemplates(),
  'charts/trellis/templates/crds/field-policies.yaml': fieldPolicyTemplate(),
  ...(await editorFiles()),
  ...dashboardFiles(),
}

const check = process.argv.includes('--check')
const stale: string[] = []
for (const [name, content] of Object.entries(files)) {
  const path = join(root, name)
  if ((await readFile(path, 'utf8').catch(() => '')) === content) continue
  stale.push(name)
  if (check) continue
  await mkdir(dirname(path), { recursive: true })
  await writeFile(path, content)
}
if (check && stale.length > 0) {
  console.error(`stale: ${stale.join(', ')}; run \`npm run generate\` and commit the result`)
  process.exitCode = 1
} else
  console.log(check ? 'all generated files are current' : `wrote ${stale.join(', ') || 'nothing: all were current'}`)
