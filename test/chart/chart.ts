// The chart as Helm renders it.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseAllDocuments } from 'yaml'
import { $ } from 'zx'

export const chart = join(import.meta.dirname, '../../charts/trellis')
export const testnetChart = join(import.meta.dirname, '../../charts/testnet')
const valuesFolder = join(import.meta.dirname, 'values')

/** Sets of values that people install with. */
export const valueSets = readdirSync(valuesFolder).map(file => file.replace('.yaml', ''))
export const valuesFile = (set: string): string => join(valuesFolder, `${set}.yaml`)

export interface ChartObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: {
    readonly name: string
    readonly namespace?: string
    readonly labels?: Readonly<Record<string, string>>
    readonly annotations?: Readonly<Record<string, string>>
  }
  // biome-ignore lint/suspicious/noExplicitAny: objects of many kinds, which the tests look into
  readonly [field: string]: any
}

/** Without a cluster, Helm assumes the Kubernetes of its own time, and that of Helm 3.14 is older than the chart allows. */
export const templateOptions = ['--namespace', 'trellis-system', '--kube-version', '1.34.0']
const release = ['trellis', chart, ...templateOptions]

const rendered = new Map<string, Promise<string>>()

/** Renders the chart, once for the same arguments. @throws ProcessOutput when Helm refuses the values */
export const render = (helm: string, options: readonly string[]): Promise<string> =>
  rendered.getOrInsertComputed(JSON.stringify([helm, options]), () =>
    $({ quiet: true })`${helm} template ${release} ${options}`.then(({ stdout }) => stdout),
  )

export const objectsOf = (yaml: string): ChartObject[] =>
  parseAllDocuments(yaml).flatMap(document =>
    document.errors[0] ? raise(document.errors[0]) : (document.toJS() ?? []),
  )

function raise(error: Error): never {
  throw error
}

export const readText = (...path: string[]): string => readFileSync(join(chart, ...path), 'utf8')
