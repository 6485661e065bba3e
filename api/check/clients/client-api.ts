// Rules of `exec.api`, and of the requests beside it, such as `exec.submit`.
// They say how Trellis talks to a client over HTTP. `exec.api` names a standard API, for which Trellis has a reader, or
// is a *mapping*: the requests and JSONata expressions with which Trellis reads any other API.
import { describeApi } from '../../../clients/families/specs.ts'
import { isRounded } from '../../../foundation/json/exact-json.ts'
import { syntaxNodesOf } from '../../../foundation/json/jsonata-syntax.ts'
import { loadJsonata } from '../../../foundation/json/load-jsonata.cjs'
import {
  type ApiRequest,
  type ApiSettings,
  apiSettingsOf,
  hasRequest,
  isExpression,
  requestFieldNames,
  requestVariables,
  walletVariables,
} from '../../client/client-api.ts'
import type { ExecSettings } from '../../client/exec.ts'
import { fill } from '../../client/placeholders.ts'
import { changeVariables, describedChanges } from '../../experiment/validator-changes.ts'
import type { Path, RuleViolation } from '../../parsing/errors.ts'
import type { Testnet } from '../../testnet/testnet.ts'
import { checkTexts } from './placeholders.ts'

/** The fields that every standard API takes. */
const STANDARD_FIELDS = ['url', 'headers', 'tls', 'cookieFile', 'notReady', 'head', 'block', 'compare']
/** The reader of a standard API finds blocks by these fields, so a file cannot replace them. */
const FIXED_FIELDS = ['height', 'hash', 'parent', 'absent']
/** These expressions test each answer. They may not send requests, because those answers would need the test too. */
const ANSWER_TESTS = ['notReady', 'absent']
const REQUEST_FUNCTIONS = ['rpc', 'get', 'post']

const violation = (path: Path, message: string, fix: string): RuleViolation[] => [{ path, message, fix }]

/**
 * Checks `exec.api` and the requests beside it. The paths of the violations begin below `exec`.
 * @param known The placeholders of the node.
 */
export function checkClientApi(exec: ExecSettings, known: readonly string[], spec: Testnet['spec']): RuleViolation[] {
  const api = apiSettingsOf(exec.api)
  const { head, block, blocks, notReady, url, headers, tls, cookieFile } = api
  const { submit, produce, lookup, read } = exec
  const variables = { ...requestVariables, ...walletVariables(exec), validators: changeVariables }
  const checkAction = (
    kind: keyof typeof variables,
    path: Path,
    action: ApiRequest | string[] | undefined,
  ): RuleViolation[] => {
    const names = [...known, ...variables[kind]]
    if (!action) return []
    if (api.standard && (kind === 'head' || kind === 'block')) {
      const request = { ...(!hasRequest(action) && describeApi(api.standard).blockRequest), ...action }
      return checkRequest(path, request as ApiRequest, known, [...known, 'height', 'hash'])
    }
    return Array.isArray(action) ? checkTexts(path, action, names) : checkRequest(path, action, known, names)
  }
  return [
    ...(exec.api ? checkReader(api, exec) : []),
    ...checkUrl(api, known.includes('url')),
    ...checkTexts(['api'], { url, headers, tls, cookieFile }, known),
    ...(notReady ? checkExpression(['api', 'notReady'], notReady, known) : []),
    ...checkAction('head', ['api', 'head'], head),
    ...checkAction('block', ['api', 'block'], block),
    ...checkAction('blocks', ['api', 'blocks'], blocks),
    ...Object.entries(api.compare ?? {}).flatMap(([name, { kept: _, ...request }]) => [
      ...checkAction('compare', ['api', 'compare', name], request),
      ...checkNamesBlock(['api', 'compare', name], request),
    ]),
    ...checkAction('submit', ['submit'], submit),
    ...checkAction('lookup', ['lookup'], lookup),
    ...checkAction('read', ['read'], read),
    ...checkVariables(exec),
    ...checkAction('produce', ['produce'], produce),
    ...describedChanges(exec.validators).flatMap(({ change, action }) =>
      checkAction('validators', ['validators', change], action),
    ),
    ...(produce ? checkSchedule(spec, api) : []),
  ]
}

/**
 * Refuses a `submit`, `lookup` or `read` that does not use its variables, such as a lookup without `$id`. Such a
 * request would get wrong answers, and the verdict would blame the client for them.
 */
function checkVariables(exec: ExecSettings): RuleViolation[] {
  const demand = (field: 'submit' | 'lookup' | 'read', name: string, fix: string): RuleViolation[] =>
    new RegExp(String.raw`\$${name}\b|\{${name}\}`).test(JSON.stringify(exec[field] ?? ''))
      ? []
      : violation([field], `uses neither \`$${name}\` nor \`{${name}}\``, fix)
  const unfound = exec.lookup ? demand('lookup', 'id', 'put the id of the transaction into the request') : []
  if (!exec.read) return [...unfound, ...checkUnsetVariables(exec)]
  const fix = 'let it set `$key` to `$value`, or remove `read`'
  const unwritten = [...demand('submit', 'value', fix), ...demand('submit', 'key', fix)].slice(0, 1)
  return [...unfound, ...unwritten, ...demand('read', 'key', 'put the key into the request')]
}

/** Refuses a compared request that names no block, because its answer would change with each new head. */
function checkNamesBlock(path: Path, request: ApiRequest): RuleViolation[] {
  if (/\$(height|hash)\b|\{(height|hash)\}/.test(JSON.stringify(request))) return []
  return violation(path, 'names no block', 'put `$height` or `$hash` into the request, or `{height}` into its path')
}

/**
 * Refuses a `submit` that uses `$key` or `$value` without `read`. JSONata takes an unset variable as empty, so all
 * transactions would be equal, and all but one would seem lost.
 */
function checkUnsetVariables({ submit = [] }: ExecSettings): RuleViolation[] {
  const text = Array.isArray(submit) ? '' : JSON.stringify(submit)
  const has = (pattern: string): boolean => new RegExp(pattern).test(text)
  const unset = ['key', 'value'].find(
    name => has(String.raw`\$${name}\b`) && !has(String.raw`\$${name} *:=|function *\([^)]*\$${name}\b`),
  )
  if (!unset) return []
  return violation(
    ['submit'],
    `uses \`$${unset}\`, which is set only with \`read\``,
    'add `read`, or send `$transaction`',
  )
}

/**
 * Checks that a standard API has only the fields that it takes, and that a mapping can read the head and the blocks.
 */
function checkReader({ standard, ...api }: ApiSettings, { submit }: ExecSettings): RuleViolation[] {
  const refused = (path: Path, besides: string, fix = 'remove it'): RuleViolation => ({
    path: ['api', ...path],
    atKey: true,
    message: `does not apply ${besides}`,
    fix,
  })
  const { fields = [], isReadOnly } = describeApi(standard)
  const kind = standard || api.block ? 'block' : 'blocks'
  const unlisted =
    submit && (!standard || isReadOnly) && !api[kind]?.transactions
      ? violation(
          ['api', kind, 'transactions'],
          'is missing, so every transaction of `submit` would seem lost',
          'write the expression for the ids in a block',
        )
      : []
  if (standard) {
    const others = Object.keys(api).filter(field => ![...STANDARD_FIELDS, ...fields].includes(field))
    const fixed = (['head', 'block'] as const).flatMap(kind =>
      FIXED_FIELDS.filter(field => field in (api[kind] ?? {})).map(field => [kind, field]),
    )
    const besides = `with \`api: ${standard}\``
    const fix = 'remove it, or remove `standard` and map the whole API'
    return [...others.map(field => [field]), ...fixed].map(path => refused(path, besides, fix)).concat(unlisted)
  }
  if (!api.head)
    return violation(['api', 'head'], 'is missing', 'write the request for the head, or name a `standard` API')
  if (!api[kind])
    return violation(['api', 'block'], 'is missing', 'write the request for one block, or `blocks` for a range')
  return [
    ...(api.block && api.blocks ? [refused(['blocks'], 'with `block`')] : []),
    ...(api.startingBlocks ? [refused(['startingBlocks'], 'without `standard: bitcoin`')] : []),
    ...unlisted,
  ]
}

/** Checks that `api.url` is an http or https URL, and that `api.tls` fits it. */
function checkUrl({ url = '{url}', tls }: ApiSettings, isAttached: boolean): RuleViolation[] {
  const { protocol = '' } = URL.parse(fill(url, name => (name === 'url' ? 'http://node' : '1'))) ?? {}
  const example = isAttached ? '{url}/rpc' : 'http://{host}:{port.api}/rpc'
  if (!/^https?:$/.test(protocol))
    return violation(['api', 'url'], 'is not an http or https URL', `write for example ${example}`)
  if (tls && protocol === 'http:' && !isAttached)
    return violation(['api', 'tls'], 'needs an https URL', "write `api.url: 'https://{host}:{port.api}'`")
  return tls?.key && !tls.cert ? violation(['api', 'tls', 'cert'], 'is missing', 'name the certificate of `key`') : []
}

/**
 * Checks a request and its expressions.
 * @param known The placeholders of the node, which expressions may contain.
 * @param names The same placeholders and the variables of the request, which all other texts may contain.
 */
export function checkRequest(
  path: Path,
  request: ApiRequest,
  known: readonly string[],
  names: readonly string[],
): RuleViolation[] {
  const [method, second] = (['rpc', 'get', 'post'] as const).filter(name => request[name] !== undefined)
  if (!method) return violation(path, 'has no request', 'write one of `rpc: METHOD`, `get: /PATH` and `post: /PATH`')
  const carrier = ({ rpc: 'params', post: 'body', get: undefined } as const)[method]
  const stray = second ?? (['params', 'body'] as const).find(name => name !== carrier && request[name] !== undefined)
  if (stray) {
    const fix = stray === 'params' || stray === 'body' ? '`rpc` takes `params`, and `post` takes `body`' : 'keep one'
    return [{ path: [...path, stray], atKey: true, message: `does not apply with \`${method}\``, fix }]
  }
  const checkValue = (at: Path, value: unknown): RuleViolation[] => {
    if (typeof value !== 'object' || value === null)
      return isExpression(value) ? checkExpression(at, value, known) : checkTexts(at, value, names)
    return Object.entries(value).flatMap(([part, each]) =>
      checkValue([...at, Array.isArray(value) ? Number(part) : part], each),
    )
  }
  const fields = Object.entries(request).flatMap(([name, value]) =>
    requestFieldNames.includes(name) || name === 'headers'
      ? checkValue([...path, name], value)
      : checkExpression([...path, name], String(value), known),
  )
  return method === 'rpc' ? fields : [...fields, ...checkUrlPath([...path, method], request[method], names)]
}

/** Refuses a variable in the middle of a path, which would be sent as it is written. */
function checkUrlPath(path: Path, text: unknown, names: readonly string[]): RuleViolation[] {
  if (isExpression(text)) return []
  const variable = String(text)
    .match(/(?<=\$)\w+/g)
    ?.find(name => names.includes(name))
  return variable ? violation(path, `would send \`$${variable}\` as it is written`, `write \`{${variable}}\``) : []
}

/** Checks that the text is valid JSONata, and has only the `known` placeholders. */
export function checkExpression(path: Path, text: string, known: readonly string[]): RuleViolation[] {
  const unknown = checkTexts(path, text, known)
  if (unknown.length > 0) return unknown
  try {
    // Each placeholder becomes a number, which is valid with and without quotes. The number is as long as the
    // placeholder, so that the position in an error stays right.
    loadJsonata()(fill(text, name => '1'.repeat(name.length + 2)))
    const nodes = syntaxNodesOf(loadJsonata()(fill(text, () => '1')))
    const sender = nodes.map(({ procedure }) => String(procedure?.value)).find(name => REQUEST_FUNCTIONS.includes(name))
    if (sender && ANSWER_TESTS.includes(String(path.at(-1))))
      return violation(
        path,
        `cannot send a request with \`$${sender}\``,
        'test only the answer itself, and choose a request whose answer shows it',
      )
    if (!nodes.some(({ value }) => isRounded(value))) return []
    return violation(
      path,
      `has a number above 2^53, which JSONata would round: \`${text.trim()}\``,
      'write it as a text, as in `$number("1e18")`',
    )
  } catch (error) {
    const { message, position = 0 } = error as { readonly message: string; readonly position?: number }
    const fix = 'correct the expression (docs.jsonata.org); in `{ ... }` of YAML, put one with a comma in quotes'
    return violation(path, `is not valid JSONata at character ${position} of \`${text.trim()}\`: ${message}`, fix)
  }
}

/** Refuses `exec.produce` on a chain that promises a schedule of blocks which Trellis cannot keep. */
function checkSchedule({ chain: { promises } }: Testnet['spec'], { standard }: ApiSettings): RuleViolation[] {
  const { blocks = describeApi(standard).hasEpochs ? 'duties' : 'lottery' } = promises ?? {}
  if (blocks === 'lottery' || blocks === 'leader') return []
  const fix = 'promise `blocks: lottery` or `blocks: leader`, or let the client make its blocks'
  return violation(['produce'], `cannot keep the promise \`blocks: ${blocks}\``, fix)
}
