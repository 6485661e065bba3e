// The tools of other projects that tests run: from conda-forge where micromamba exists, else built with Go.
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type FoundTool, type GoModule, goProgram } from '../../foundation/programs/go-tool.ts'
import type { FoundPackages } from './cached-packages.ts'
import { condaPrograms } from './conda-packages.ts'

interface TestTool extends GoModule {
  readonly program: string
  /** Its package in conda-forge, where there is one. */
  readonly conda?: string
}

const helm = (major: number, version: string): TestTool => ({
  program: 'helm',
  conda: 'kubernetes-helm',
  path: `helm.sh/helm/v${major}/cmd/helm`,
  version,
  takes: '2 minutes',
})

/** A program of ours is built again when its sources change. */
const sourceVersion = (folder: string): string => {
  const texts = ['main.go', 'go.mod'].map(file => readFileSync(join(import.meta.dirname, '../..', folder, file)))
  return hash('sha256', Buffer.concat(texts)).slice(0, 8)
}

const testTools = {
  /** This is the oldest minor version of Helm that the README allows. */
  'Helm 3': helm(3, 'v3.14.4'),
  'Helm 4': helm(4, 'v4.2.0'),
  actionlint: {
    program: 'actionlint',
    conda: 'actionlint',
    path: 'github.com/rhysd/actionlint/cmd/actionlint',
    version: 'v1.7.12',
    takes: '10 seconds',
  },
  kubeconform: {
    program: 'kubeconform',
    path: 'github.com/yannh/kubeconform/cmd/kubeconform',
    version: 'v0.8.0',
    takes: '10 seconds',
  },
  'kube-score': {
    program: 'kube-score',
    path: 'github.com/zegl/kube-score/cmd/kube-score',
    version: 'v1.20.0',
    takes: '1 minute',
  },
  /** This program judges the health of objects with the kstatus library and with Argo CD's Lua. */
  health: {
    program: 'health',
    path: './test/gitops/health',
    version: sourceVersion('test/gitops/health'),
    takes: '1 minute',
  },
} satisfies Record<string, TestTool>
export type TestToolName = keyof typeof testTools

export const helmLines = ['Helm 3', 'Helm 4'] as const

/** Returns the folder with Argo CD and the Redis that it needs. `go install` refuses Argo CD's module, so only conda-forge has it. */
export async function argoCdPrograms(): Promise<FoundPackages> {
  const found = await condaPrograms(['argocd-cli=3.4.3', 'redis-server=8.8.0'], console.error)
  if ('missing' in found) console.error(`the test with Argo CD is skipped: ${found.missing}`)
  return found
}

/** Returns the path of the tool, and installs it if necessary. Prints why it is missing, for the tests that then skip. */
export async function testTool(name: TestToolName): Promise<FoundTool> {
  const tool: TestTool = testTools[name]
  const installed = tool.conda && (await condaPrograms([`${tool.conda}=${tool.version.slice(1)}`], console.error))
  if (installed && 'folder' in installed) return { program: join(installed.folder, tool.program) }
  const built = await goProgram(tool.program, tool, console.error)
  if ('program' in built) return built
  const missing = installed ? `${installed.missing}; ${built.missing}` : built.missing
  console.error(`tests with ${name} are skipped: ${missing}`)
  return { missing }
}
