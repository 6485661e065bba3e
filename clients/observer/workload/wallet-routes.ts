// The routes at which the runner calls a node's wallet and its generator. They spend funds, so they belong on the
// administration port.
import { json, type Request, Router } from 'express'
import { z } from 'zod'
import type { TransactionGenerator } from '../../../api/workload/generator.ts'
import { GENERATOR_PATH, generatorCalls } from '../../../api/workload/generator-calls.ts'
import type { Wallet } from '../../../api/workload/wallet.ts'
import { WALLET_PATH, walletCalls } from '../../../api/workload/wallet-calls.ts'
import { compileLazily } from '../../../foundation/json/compiled-schema.ts'
import { HttpError } from '../../../runtime/http/errors.ts'

const MAX_BODY_BYTES = 1_024 * 1_024
/** Generated transactions may have large inputs and blobs. */
const MAX_GENERATED_BYTES = 32 * MAX_BODY_BYTES
/** Each method has its own limit on open calls, so that transactions which hang leave room for reads. */
const MAX_OPEN_CALLS = 64

/**
 * Returns the routes. They answer 502 if the wallet rejects. Any other error means that the wallet has not been called.
 */
export function walletRoutes(wallet: Wallet): Router {
  const routes = Router()

  function serve(path: string, schema: z.ZodType, limit: number, call: (argument: never, request: Request) => unknown) {
    const argument = compileLazily(schema)
    let open = 0
    routes.post(path, json({ limit }), async (request, response) => {
      const { data, error } = argument().safeParse(request.body)
      if (error) throw new HttpError('bad-request', z.prettifyError(error), 'body')
      if (open >= MAX_OPEN_CALLS) throw new HttpError('busy', `${open} earlier calls are still open`)
      open++
      try {
        response.json(await call(data as never, request))
      } catch (failure) {
        throw new HttpError('bad-answer', (failure as Error).message)
      } finally {
        open--
      }
    })
  }

  for (const method of Object.keys(walletCalls) as (keyof typeof walletCalls)[]) {
    const limit = method === 'submit' ? MAX_GENERATED_BYTES : MAX_BODY_BYTES
    if (wallet[method])
      serve(`${WALLET_PATH}/${method}`, walletCalls[method].argument, limit, argument => wallet[method]?.(argument))
  }
  for (const method of Object.keys(generatorCalls) as (keyof TransactionGenerator)[])
    if (wallet.generator)
      serve(
        `${GENERATOR_PATH}/:run/${method}`,
        generatorCalls[method].argument,
        MAX_GENERATED_BYTES,
        (argument, { params }) => wallet.generator?.(String(params.run))[method](argument),
      )
  return routes
}
