// Recognizes what a file is, so that a command can name a file of the wrong kind, and the command that takes it. Pure.
import { API_VERSION } from './metadata.ts'

/** The first bytes of a file that are enough to recognize it. */
export const HEAD_BYTES = 256 * 1_024

export interface FileKind {
  readonly id: keyof typeof kinds | 'kubernetes'
  /** What the file is, with its article: `a Compose file`. */
  readonly name: string
  /** What to do with such a file. It is absent if Trellis has no use for one. */
  readonly use?: string
}

const JUDGE = '`trellis chaos judge` and `trellis chaos report` take it'
const RESULT = '`trellis chaos report` shows a run, by its folder or its name in `trellis chaos list`'

const kinds = {
  testnet: { name: 'a Testnet', use: '`trellis up` starts it' },
  experiment: { name: 'a ChaosExperiment', use: '`trellis chaos run` runs it' },
  preset: { name: 'a Preset', use: "a Testnet names it in a group's `client.from`" },
  record: { name: 'the record of a run', use: JUDGE },
  journal: { name: 'the journal of a run', use: JUDGE },
  verdict: { name: 'the verdict of a run', use: RESULT },
  'suite-result': { name: 'the result of a suite', use: '`trellis chaos merge` takes it' },
  'search-result': { name: 'the result of a search', use: RESULT },
  search: { name: 'the state of a search', use: '`trellis explore --resume` continues the search in its folder' },
  report: { name: 'an HTML report of Trellis', use: 'open it in a browser' },
  saved: { name: 'a saved testnet', use: '`trellis up --from` starts it' },
  compose: { name: 'a Compose file', use: '`trellis init --from` writes a Testnet for it' },
  chart: { name: 'the Chart.yaml of a Helm chart', use: 'pipe the output of `helm template` into `trellis plan -`' },
  'helm-values': {
    name: 'the values of a Helm chart',
    use: 'pipe the output of `helm template` into `trellis plan -`',
  },
  kubeconfig: { name: 'a kubeconfig file', use: 'name it with --kubeconfig' },
  kurtosis: {
    name: 'the arguments of a Kurtosis package',
    use: 'start it with Kurtosis, and `trellis init --containers` writes a Testnet for its nodes',
  },
  genesis: { name: 'the genesis of a chain', use: "a Testnet changes its nodes' genesis in a group's `client.files`" },
  workflow: { name: 'a GitHub workflow' },
  package: { name: 'the package.json of an npm package' },
  junit: { name: 'a JUnit report' },
  lcov: { name: 'a coverage report' },
  html: { name: 'an HTML page' },
  xml: { name: 'an XML file' },
  gzip: { name: 'a gzip file', use: 'unpack it with gunzip' },
  archive: { name: 'an archive', use: 'unpack it' },
  'utf-16': { name: 'UTF-16 text', use: 'save it as UTF-8' },
  binary: { name: 'binary data' },
} as const satisfies Record<string, Omit<FileKind, 'id'>>

const kind = (id: keyof typeof kinds): FileKind => ({ id, ...kinds[id] })

/** The signatures of files that are no YAML or JSON. They are matched against bytes, read as Latin-1. */
const signatures: readonly (readonly [keyof typeof kinds, RegExp])[] = [
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are the first bytes of the format
  ['gzip', /^\x1f\x8b/],
  ['saved', /^manifest\.json\0.{243}ustar/s],
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are the first bytes of a zip file
  ['archive', /^(PK\x03\x04|.{257}ustar)/s],
  ['utf-16', /^(\xff\xfe|\xfe\xff)/],
  ['binary', /\0/],
  ['report', /^<!doctype html>\n<html lang="en">\n?<head>.{0,200}default-src 'none'; style-src 'sha256-/s],
  ['html', /^\s*<(!doctype html|html)/i],
  ['junit', /^(<\?xml[^>]*>\s*)?<testsuites?[ >]/],
  ['xml', /^<\?xml/],
  ['lcov', /^(TN:.*\n)?SF:/],
]

/** Returns the kind of the file that begins with these bytes, or undefined if it is text of no known kind. */
export function kindOfHead(head: Uint8Array): FileKind | undefined {
  const bytes = Array.from(head.subarray(0, 1_024), byte => String.fromCharCode(byte)).join('')
  return kindOfSignature(bytes) ?? kindOfText(new TextDecoder().decode(head.subarray(0, HEAD_BYTES)))
}

/** Returns the kind of a text, which may be cut off. */
export function kindOfText(text: string): FileKind | undefined {
  const head = text.slice(0, HEAD_BYTES)
  return (
    kindOfSignature(head.slice(0, 1_024)) ?? kindOfData(/^\s*\{/.test(head) ? jsonOutline(head) : yamlOutline(head))
  )
}

function kindOfSignature(start: string): FileKind | undefined {
  const [id] = signatures.find(([, pattern]) => pattern.test(start)) ?? []
  return id && kind(id)
}

/** Tells whether a file of this kind consists of documents with an `apiVersion` and a `kind`. */
export const isManifest = ({ id }: FileKind): boolean => ['testnet', 'experiment', 'preset', 'kubernetes'].includes(id)

/** Returns the kind of a parsed YAML or JSON document. It looks only at the fields of the top level. */
export function kindOfData(data: unknown): FileKind | undefined {
  if (typeof data !== 'object' || data === null) return undefined
  const fields = data as Readonly<Record<string, unknown>>
  const has = (...names: string[]): boolean => names.every(name => Object.hasOwn(fields, name))
  const hasAny = (...names: string[]): boolean => names.some(name => has(name))
  if (has('apiVersion', 'kind')) return kindOfObject(fields.apiVersion, fields.kind)
  if (has('line', 'kind')) return kind('journal')
  // A document that has one of the two was meant for Trellis or Kubernetes, and lacks the other.
  if (has('kind') || fields.apiVersion === API_VERSION) return undefined
  if (has('apiVersion', 'name', 'version')) return kind('chart')
  if (has('checksum', 'subject')) return kind('search')
  if (has('experiment', 'testnet', 'combinations')) return kind('suite-result')
  if (has('experiment', 'testnet', 'result')) return kind('verdict')
  if (has('testnet', 'result', 'tried')) return kind('search-result')
  if (has('version', 'experiment')) return kind('record')
  if (hasAny('participants', 'participants_matrix', 'network_params')) return kind('kurtosis')
  if (hasAny('alloc', 'genesis_time', 'app_state') || has('config', 'gasLimit')) return kind('genesis')
  if (has('on', 'jobs')) return kind('workflow')
  if (hasAny('replicaCount', 'nameOverride', 'fullnameOverride', 'imagePullSecrets', 'gate', 'podAnnotations'))
    return kind('helm-values')
  if (hasAny('services', 'include')) return kind('compose')
  if (has('name') && hasAny('dependencies', 'devDependencies', 'scripts')) return kind('package')
  return undefined
}

function kindOfObject(apiVersion: unknown, name: unknown): FileKind | undefined {
  if (name === 'Testnet') return kind('testnet')
  if (name === 'ChaosExperiment') return kind('experiment')
  if (name === 'Preset') return kind('preset')
  if (name === 'Config' && apiVersion === 'v1') return kind('kubeconfig')
  if (apiVersion === API_VERSION || typeof name !== 'string' || !/^[A-Z]\w{0,62}$/.test(name)) return undefined
  return {
    id: 'kubernetes',
    name: `a Kubernetes manifest of kind ${name}`,
    use: 'apply it with kubectl, and `trellis init --pods` writes a Testnet for the running pods',
  }
}

/** Returns the top-level fields of YAML that may be cut off, each with the first word of its value. */
function yamlOutline(text: string): Record<string, string> {
  const fields = [...text.matchAll(/^["']?([\w-]+)["']?: *["']?([^\s"']*)/gm)]
  // Of several documents, the first counts.
  return Object.fromEntries(fields.reverse().map(([, name, word]) => [name, word]))
}

/** Returns the top-level fields of JSON that may be cut off. Only values that are strings are kept. */
function jsonOutline(text: string): Record<string, string> {
  const fields = new Map<string, string>()
  let depth = 0
  for (const [token, name, value = ''] of text.matchAll(
    /[[\]{}]|"((?:[^"\\]|\\.?)*)(?:"\s*:\s*(?:"([^"\\]*)")?|"|$)/gs,
  )) {
    if (name === undefined) depth += token === '{' || token === '[' ? 1 : -1
    else if (depth === 1 && /"\s*:/.test(token)) fields.set(name, value)
    if (depth === 0) break
  }
  return Object.fromEntries(fields)
}
