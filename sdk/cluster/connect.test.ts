import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { UsageError } from '../errors.ts'
import { type ClusterChoice, connect } from './connect.ts'

let home: string
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'trellis-kubeconfig-'))
})
afterEach(() => rmSync(home, { recursive: true, force: true }))

interface Content {
  readonly current?: string
  /** Context to namespace. */
  readonly contexts?: Record<string, string | undefined>
  readonly server?: string
}

function kubeconfig(name: string, { current, contexts = {}, server = 'https://127.0.0.1:1' }: Content): string {
  const file = join(home, name)
  mkdirSync(join(file, '..'), { recursive: true })
  const text = {
    apiVersion: 'v1',
    kind: 'Config',
    ...(current !== undefined && { 'current-context': current }),
    clusters: [{ name: `${name}-cluster`, cluster: { server } }],
    users: [{ name: `${name}-user`, user: { token: 'x' } }],
    contexts: Object.entries(contexts).map(([context, namespace]) => ({
      name: context,
      context: { cluster: `${name}-cluster`, user: `${name}-user`, ...(namespace && { namespace }) },
    })),
  }
  writeFileSync(file, JSON.stringify(text))
  return file
}

const open = (choice: ClusterChoice, env: NodeJS.ProcessEnv = {}, program = 'trellis') => {
  const cluster = connect(choice, program, { HOME: home, ...env })
  cluster.close()
  return cluster
}
function refused(choice: ClusterChoice, env: NodeJS.ProcessEnv = {}): string {
  try {
    open(choice, env)
  } catch (error) {
    if (error instanceof UsageError) return `${error.message}; ${error.fix}`
    throw error
  }
  throw new Error('it was not refused')
}

describe('a cluster', () => {
  test('is the current context of ~/.kube/config, with its namespace', () => {
    kubeconfig('.kube/config', { current: 'a', contexts: { a: 'games', b: undefined } })
    expect(open({})).toMatchObject({ context: 'a', namespace: 'games', place: 'in namespace games of context a' })
    expect(open({ context: 'b' })).toMatchObject({ context: 'b', namespace: 'default' })
    expect(open({ context: 'b', namespace: 'x' })).toMatchObject({ context: 'b', namespace: 'x' })
  })

  test('comes from the files in KUBECONFIG, the first one first; --kubeconfig overrides them', () => {
    const one = kubeconfig('one', { current: 'a', contexts: { a: undefined } })
    const two = kubeconfig('two', { current: 'b', contexts: { b: 'second' } })
    const three = kubeconfig('three', { current: 'c', contexts: { c: undefined } })
    const env = { KUBECONFIG: [join(home, 'missing'), one, two].join(delimiter) }
    expect(open({}, env)).toMatchObject({ context: 'a' })
    expect(open({ context: 'b' }, env)).toMatchObject({ context: 'b', namespace: 'second' })
    expect(open({ kubeconfig: three }, env)).toMatchObject({ context: 'c' })
  })

  test('takes each name, and the current context, from the first file that has it', () => {
    // Both files are written under one name, so that their clusters and users have the same names.
    const first = join(home, 'first')
    renameSync(kubeconfig('one', { contexts: { a: 'first' } }), first)
    const second = kubeconfig('one', { current: 'a', contexts: { a: 'second' }, server: 'https://127.0.0.1:2' })
    const cluster = open({}, { KUBECONFIG: [first, second].join(delimiter) })
    expect(cluster).toMatchObject({ context: 'a', namespace: 'first' })
    expect(cluster.config.getCurrentCluster()?.server).toBe('https://127.0.0.1:1')
  })

  test('is named in the commands that messages suggest', () => {
    const file = kubeconfig('one', { current: 'a', contexts: { a: undefined } })
    const env = { KUBECONFIG: file }
    expect(open({}, env).suggest`down net`).toBe('`trellis down net --context`')
    expect(open({}, env, 'kubectl trellis').suggest`down net`).toBe('`kubectl trellis down net`')
    expect(open({ namespace: 'n', context: 'a' }, env).kubectl`get pods`).toBe('kubectl get pods --context a')
    expect(open({ context: 'a', namespace: 'n', kubeconfig: file }).suggest`down net`).toBe(
      `\`trellis down net --context a -n n --kubeconfig ${file}\``,
    )
  })
})

test('the namespace of a file counts, unless -n names another one', () => {
  const env = { KUBECONFIG: kubeconfig('one', { current: 'a', contexts: { a: 'games' } }) }
  const lab = { metadata: { namespace: 'lab' } }
  expect(open({}, env).withNamespaceOf({ metadata: {} }).namespace).toBe('games')
  const found = open({}, env).withNamespaceOf(lab)
  expect(found).toMatchObject({ namespace: 'lab', place: 'in namespace lab of context a' })
  expect(found.suggest`status net`).toBe('`trellis status net -n lab`')
  expect(open({ namespace: 'lab' }, env).withNamespaceOf(lab).namespace).toBe('lab')
  expect(() => open({ namespace: 'games' }, env).withNamespaceOf(lab)).toThrow(
    'the file has `metadata.namespace: lab`, and -n names games',
  )
})

describe('refused', () => {
  const contexts = { kind: undefined, 'prod-west': undefined }
  test.each<[string, () => string, RegExp]>([
    [
      'no kubeconfig',
      () => refused({}),
      /there is no kubeconfig: .*\.kube\/config does not exist; .*--kubeconfig FILE/,
    ],
    ['a missing file', () => refused({ kubeconfig: '/nowhere/config' }), /\/nowhere\/config does not exist/],
    [
      'files of KUBECONFIG that are all missing',
      () => refused({}, { KUBECONFIG: '/nowhere/a:/nowhere/b' }),
      /KUBECONFIG names \/nowhere\/a, \/nowhere\/b/,
    ],
    [
      'no current context',
      () => refused({ kubeconfig: kubeconfig('c', { contexts }) }),
      /no current context; name one with --context: kind, prod-west/,
    ],
    [
      'a current context that is not there',
      () => refused({ kubeconfig: kubeconfig('c', { current: 'old', contexts }) }),
      /current context old does not exist/,
    ],
    [
      'a typo',
      () => refused({ context: 'prod-wset', kubeconfig: kubeconfig('c', { contexts }) }),
      /no context prod-wset; did you mean prod-west\?/,
    ],
    [
      'the name of a testnet after --context',
      () => refused({ context: 'quickstart', kubeconfig: kubeconfig('c', { contexts }) }),
      /no context quickstart; .*Write the name of a testnet before --context/,
    ],
    [
      'an invalid namespace',
      () => refused({ namespace: 'A/b', kubeconfig: kubeconfig('c', { current: 'kind', contexts }) }),
      /-n "A\/b" is not a valid namespace name/,
    ],
    [
      'a file that is not a kubeconfig',
      () => {
        const file = join(home, 'text')
        writeFileSync(file, 'clusters: [')
        return refused({ kubeconfig: file })
      },
      /text is not a kubeconfig: /,
    ],
  ])('%s', (_what, attempt, expected) => expect(attempt()).toMatch(expected))
})
