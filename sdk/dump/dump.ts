// Writes a dump. A dump is like the folder of a run without an experiment: it has the testnet, its logs and its current
// status.

import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import pLimit from 'p-limit'
import { stringify } from 'yaml'
import type { LogLine } from '../../api/observing/log-line.ts'
import { withReferences } from '../../api/testnet/references.ts'
import { testnetsIn } from '../../api/testnet/several-testnets.ts'
import { REDACTED } from '../../foundation/secrets/redaction.ts'
import { secretsIn } from '../../foundation/secrets/secret-fields.ts'
import { secretsOfVariables } from '../../foundation/secrets/secret-values.ts'
import { exactYaml } from '../../foundation/text/yaml-options.ts'
import { findSettings, secretSeedOf } from '../../testnet/secrets.ts'
import type { Driver, DumpSource } from '../driver.ts'
import { runFiles, writeLogs } from '../run-folder/files.ts'
import { keysOfTestnet, RunSecrets } from '../run-folder/secrets.ts'

const MAX_PARALLEL_READS = 16
const ANSWER_WITHIN_MS = 10_000
/** Maps each file of a node's folder to the path on the node's public port that gives its content. */
const answers = {
  'status.json': '/status',
  'metrics.txt': '/metrics',
  'peers.json': '/v1/peers',
  'blocks.json': '/v1/blocks',
}

/**
 * Fills the folder, and returns one line for each thing that is missing.
 * @throws the system's error, or the signal's reason
 */
export async function writeDump(driver: Driver, source: DumpSource, folder: string, signal: AbortSignal) {
  const { name, testnet } = source
  const missing: string[] = []
  const attempt = <T>(what: string, read: () => T | Promise<T>): Promise<T | undefined> =>
    Promise.try(read).catch((error: Error) => {
      signal.throwIfAborted()
      // The message of `fetch` is only "fetch failed".
      missing.push(`${what}: ${(error instanceof TypeError && error.cause) || error.message}`)
      return undefined
    })
  const limit = pLimit(MAX_PARALLEL_READS)
  const nodes = await attempt('nodes.json', () => driver.nodes(name))
  const readers: DumpSource['files'] = {
    [runFiles.testnet]: () => testnet && withReferences(testnet),
    'status.json': async () => (await driver.reports(name)).value[0],
    'nodes.json': () => nodes?.value,
    ...source.files,
  }
  // All files are read before any is written, because one file may repeat the secrets of another.
  const reads = Object.entries(readers).map(([path, read]) => ({ path, result: limit(read) }))
  await Promise.allSettled(reads.map(({ result }) => result))
  // Missing files are listed in the order of the files, and not in the order in which their reads failed.
  const files: { path: string; value: unknown }[] = []
  for (const { path, result } of reads) files.push({ path, value: await attempt(path, () => result) })
  const keys =
    testnet &&
    ((await attempt('the keys to redact', () => testnetsIn(testnet).flatMap(keysOfTestnet))) ??
      testnetsIn(testnet).map(secretSeedOf))
  const documents = files.flatMap(({ value }) => (typeof value === 'object' ? [value] : []))
  const secrets = new RunSecrets(testnet ? { testnet } : {}, [
    ...(keys ?? []),
    ...secretsIn(documents, findSettings(testnet)),
    ...((await attempt('the secrets to redact', () => source.secrets?.())) ?? []),
    ...secretsOfVariables(process.env),
  ])
  const write = (path: string, value: unknown): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    const text = typeof value === 'string' ? secrets.text(value) : encode(path, secrets.documents(value))
    writeFileSync(join(folder, path), text)
  }
  for (const { path, value } of files) if (value) write(path, value)

  const request = { testnet: name, node: undefined, source: 'all', follow: false } as const
  const batches: (readonly LogLine[])[] = []
  const notes = await attempt(runFiles.logs, () => driver.logs(request, lines => batches.push(lines), signal))
  writeLogs(folder, secrets.logs(batches.flat()))
  await limit.map(nodes?.value ?? [], node =>
    // After one request has failed, the node gets no further ones.
    attempt(`nodes/${node.name}: the node's answers`, async () => {
      for (const [file, path] of Object.entries(answers)) {
        const inTime = AbortSignal.any([signal, AbortSignal.timeout(ANSWER_WITHIN_MS)])
        const { status, text } = await driver.read(node, path, inTime)
        if (status === 200) write(`nodes/${node.name}/${file}`, text)
        else missing.push(`nodes/${node.name}: the node's answers: HTTP ${status} for ${path}`)
      }
    }),
  )
  return [...missing, ...(notes ?? []), ...(nodes?.notes ?? [])].map(line => secrets.text(line))
}

/**
 * Serializes a value as YAML or JSON, without the fields that only repeat an object. It redacts even short seeds,
 * because a dump is never run again.
 */
function encode(path: string, value: unknown): string {
  const replacer = (field: string, inner: unknown): unknown => {
    if (field === 'managedFields' || field === 'kubectl.kubernetes.io/last-applied-configuration') return undefined
    // The plan of an experiment has the spec of its testnet as text.
    if (field === 'spec' && typeof inner === 'string') return undefined
    return field === 'seed' ? REDACTED : inner
  }
  const json = JSON.stringify(value, replacer, 2)
  return path.endsWith('.yaml') ? stringify(JSON.parse(json), exactYaml) : `${json}\n`
}
