// Asks the modules of a Cosmos SDK application what users would ask at a height, so that a run can compare the answers
// of all nodes. Source: docs.cosmos.network, "gRPC queries".

import { BinaryReader, WireType } from 'cosmjs-types/binary'
import { limits } from '../cometbft/rpc.ts'
import type { ApiSurvey } from '../observer/api-survey.ts'
import type { ApiTarget } from '../observer/api-target.ts'
import { callTogether } from '../observer/json-rpc.ts'

/** These queries take no parameters, and their answers follow from the state alone. */
const paths = [
  '/cosmos.auth.v1beta1.Query/Accounts',
  '/cosmos.bank.v1beta1.Query/TotalSupply',
  '/cosmos.staking.v1beta1.Query/Validators',
  '/cosmos.staking.v1beta1.Query/Pool',
  '/cosmos.distribution.v1beta1.Query/CommunityPool',
  '/cosmos.slashing.v1beta1.Query/SigningInfos',
]
const MAX_DEPTH = 16

interface QueryAnswer {
  readonly response: { readonly code: number; readonly log: string; readonly value: string | null }
}

const isError = ({ code, value }: QueryAnswer['response']): boolean => code !== 0 && !value

/**
 * Returns the survey of the SDK's modules: which queries to send at a height, and which parts of the answers to
 * compare.
 */
export function cosmosAnswers(target: ApiTarget): ApiSurvey {
  return {
    async survey({ height }, survey) {
      const calls = paths.map(path => ({ method: 'abci_query', params: { path, height: String(height) } }))
      const results = callTogether(target, calls, limits)
      const answered = async (index: number): Promise<QueryAnswer> => {
        const { response } = (await results[index]) as QueryAnswer
        if (isError(response)) throw new Error(`the application answered code ${response.code}: ${response.log}`)
        return { response }
      }
      await Promise.all(paths.map((kind, index) => survey.ask({ kind, isKept: false }, () => answered(index))))
    },
    partsOf({ method, params }, result) {
      if (method !== 'abci_query') return []
      const { path, data, height } = params as Partial<Record<'path' | 'data' | 'height', string>>
      const { response } = result as QueryAnswer
      if (!path?.startsWith('/cosmos.') || !(Number(height) > 0) || isError(response)) return []
      const value = { ...response, value: decodeField(Buffer.from(response.value ?? '', 'base64'), 0) }
      return [{ name: `the answer to ${path}${data ? ` for ${data}` : ''}`, value, height: Number(height) }]
    },
  }
}

/**
 * Returns bytes as text, as a message with its fields by their numbers, or else as hex digits. It needs no schema, so
 * it keeps the fields that a newer release has added (protobuf.dev, "Encoding").
 */
function decodeField(bytes: Uint8Array, depth: number): unknown {
  if (bytes.every(byte => byte >= 0x20 && byte < 0x7f)) return Buffer.from(bytes).toString()
  try {
    if (depth < MAX_DEPTH) return decodeMessage(bytes, depth + 1)
  } catch {
    // The bytes are not a message.
  }
  return `bytes ${Buffer.from(bytes).toHex()}`
}

function decodeMessage(bytes: Uint8Array, depth: number): Record<string, unknown[]> {
  const reader = new BinaryReader(bytes)
  const fields: Record<string, unknown[]> = {}
  while (reader.pos < reader.len) {
    const [number, type] = reader.tag()
    if (type !== WireType.Varint && type !== WireType.Bytes) throw new Error('the SDK has no such fields')
    const value = type === WireType.Varint ? String(reader.uint64()) : decodeField(reader.bytes(), depth)
    fields[`field${number}`] = [...(fields[`field${number}`] ?? []), value]
  }
  return fields
}
