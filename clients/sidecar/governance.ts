// The routes at which the runner takes an upgrade through the governance of a chain. They spend the funds of the validators, so
// they belong behind the administration token.
import { json, type Request, type RequestHandler, Router } from 'express'
import { z } from 'zod'
import { ballotSchema, planName, upgradeRequestSchema } from '../../api/governance.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import type { Governance } from '../observer/chain-api.ts'

const body = json({ limit: 4_096 })
const transactionId = z.string().regex(/^[0-9a-f]{64}$/i)
const proposalId = z.coerce.number().int().min(0)

export const governanceRoutes = (governance: Governance): Router =>
  Router()
    .post(
      '/v1/proposals',
      body,
      answering(request => governance.proposeUpgrade(upgradeRequestSchema.parse(request.body))),
    )
    .get(
      '/v1/proposals/:transaction',
      answering(({ params }) => governance.proposal(transactionId.parse(params.transaction))),
    )
    .post(
      '/v1/votes/:id',
      body,
      answering(async request => {
        await governance.vote(proposalId.parse(request.params.id), ballotSchema.parse(request.body))
        return {}
      }),
    )
    .get(
      '/v1/plans/:name',
      answering(async ({ params }) => ({ height: await governance.appliedHeight(planName.parse(params.name)) })),
    )

/** Returns a handler that answers with the result, or with the words of the error, which the verdict may quote. */
const answering =
  (work: (request: Request) => Promise<object>): RequestHandler =>
  async (request, response) => {
    try {
      response.json(await work(request))
    } catch (error) {
      if (error instanceof z.ZodError) throw new HttpError('bad-request', z.prettifyError(error))
      throw new HttpError('refused', (error as Error).message)
    }
  }
