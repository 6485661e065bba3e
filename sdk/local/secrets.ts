// The one place at which the text of a testnet on this machine leaves for a terminal, a page or the library. The
// testnet's own folder is private, and has that text as its programs wrote it.

import { existsSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { redactError } from '../../foundation/secrets/redaction.ts'
import { secretsOfVariables } from '../../foundation/secrets/secret-values.ts'
import { knownSecrets, runsPrograms, secretsOfNamedFiles, secretsStamp } from '../../local/secrets/known.ts'
import { findTestnet, type LocalTestnet, listTestnets } from '../../local/state/testnets.ts'
import type { Driver, StepListener } from '../driver.ts'
import { envFilesOf, readEnvFile } from '../references.ts'
import { RunSecrets } from '../run-folder/secrets.ts'
import { warn } from '../warn.ts'

/** A command that keeps running looks for new secrets at most this often. */
const REFRESH_MS = 500

/** Returns the secrets in the files beside a Testnet: in its `.env` files, and in those that it names. */
export function secretsBesideFile(testnet: Testnet, file: string): string[] {
  const variablesOf = (path: string): NodeJS.Dict<string> => {
    try {
      return readEnvFile(path)
    } catch {
      // The file may belong to another user or tool, and the Testnet need not use it.
      return {}
    }
  }
  const envFiles = envFilesOf(testnet.spec, dirname(file)).filter(isRegularFile)
  return [...secretsOfNamedFiles(testnet, file), ...envFiles.map(variablesOf).flatMap(secretsOfVariables)]
}

/** Removes the secrets from the error of a start that has left no folder. */
export function withoutSecretsOf(testnet: Testnet, file: string, error: unknown): unknown {
  const secrets = new RunSecrets({ testnet }, [...secretsBesideFile(testnet, file), ...secretsOfVariables(process.env)])
  return redactError(error, text => secrets.text(text))
}

/** A pipe can be read only once, and would wait for its writer. */
const isRegularFile = (path: string): boolean => existsSync(path) && statSync(path).isFile()

/**
 * Returns a function that gives the secrets of the listed testnets, which it keeps up to date. It gives undefined while
 * they have only built-in nodes.
 */
export function followSecrets(
  list: () => readonly Pick<LocalTestnet, 'folder' | 'record'>[],
): () => RunSecrets | undefined {
  const stamps = new Map<string, string>()
  let secrets: RunSecrets | undefined
  let lookedAt = Number.NEGATIVE_INFINITY
  return () => {
    if (performance.now() - lookedAt < REFRESH_MS) return secrets
    for (const { folder, record } of list()) {
      if (!record || !runsPrograms(record)) continue
      const stamp = secretsStamp(folder, record)
      if (stamps.get(folder) === stamp) continue
      stamps.set(folder, stamp)
      secrets ??= new RunSecrets({})
      secrets.learn(knownSecrets(folder, record))
    }
    lookedAt = performance.now()
    return secrets
  }
}

/** Returns a listener that passes on the lines without secrets. */
export const progressWithout = (secrets: () => RunSecrets | undefined, progress: StepListener): StepListener => ({
  line: text => progress.line(secrets()?.text(text) ?? text),
  warn: text => warn(progress, secrets()?.text(text) ?? text),
  update: text => progress.update(secrets()?.text(text) ?? text),
})

/** Returns the driver with the secrets removed from all that quotes a client. `access` gives keys and URLs on purpose. */
export function withoutSecrets(driver: Driver, root: string): Driver {
  const followed = new Map<string, () => RunSecrets | undefined>()
  /** Without a name, it returns the secrets of all testnets. */
  const secretsOf = (name = '', where = root): RunSecrets | undefined =>
    followed.getOrInsertComputed(`${where}/${name}`, () =>
      followSecrets(() => (name ? [findTestnet(where, name) ?? []].flat() : listTestnets(where))),
    )()
  const data = <T extends object>(value: T, name?: string, where?: string): T =>
    secretsOf(name, where)?.data(value) ?? value
  const failure = (name?: string, where?: string) => (error: unknown) =>
    Promise.reject(redactError(error, text => secretsOf(name, where)?.text(text) ?? text))
  return {
    ...driver,
    record(request, progress, signal) {
      const name = request.testnet.others ? undefined : request.testnet.metadata.name
      const where = request.on?.local?.root
      const { onProgress } = request
      return driver
        .record(
          { ...request, onProgress: onProgress && (now => onProgress(data(now, name, where))) },
          progressWithout(() => secretsOf(name, where), progress),
          signal,
        )
        .catch(failure(name, where))
    },
    reports: async name => data(await driver.reports(name), name),
    nodes: async name => data(await driver.nodes(name), name),
    access: async (name, options) => {
      const { value, notes } = await driver.access(name, options)
      const nodes = value.nodes.map(({ endpoints, parameters, outputs, ...row }) => ({
        ...data(row, name),
        endpoints,
        ...(parameters && { parameters }),
        ...(outputs && { outputs }),
      }))
      return { value: { ...value, nodes }, notes: data(notes, name) }
    },
    logs: (request, onLines, signal) =>
      driver.logs(request, lines => onLines(secretsOf(request.testnet)?.logs(lines) ?? lines), signal),
    restart: (request, ...rest) => driver.restart(request, ...rest).catch(failure(request.testnet)),
    save: (request, ...rest) => driver.save(request, ...rest).catch(failure(request.name)),
    feed: emit => driver.feed(event => emit(data(event))),
    read: async (...request) => data(await driver.read(...request)),
  }
}
