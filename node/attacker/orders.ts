// Takes the runner's orders to attack. A process runs one attack at a time, until the end time that the order names.
import express, { type Router } from 'express'
import { type AttackOrder, type AttackReport, type AttackTally, attackOrderSchema } from '../../api/control/attack.ts'
import { LeaseKeeper } from '../../foundation/async/lease-keeper.ts'
import { bodyOf } from '../../runtime/http/admin.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import { parameter } from '../../runtime/http/input.ts'
import type { RosterPeer } from './strategy.ts'

/** The furthest that an order's end may lie ahead. Runners renew an order every few seconds. */
const MAX_LEASE_MS = 3_600_000
const MAX_ORDER_BYTES = 128 * 1_024

/** Begins an attack and returns the function that ends it. */
type Begin = (order: AttackOrder, victims: readonly RosterPeer[]) => () => AttackTally[]

export class AttackOrders {
  readonly #roster: ReadonlyMap<string, RosterPeer>
  readonly #begin: Begin
  #current: { readonly id: string; readonly from: number; readonly end: () => AttackTally[] } | undefined
  #last: { readonly id: string; readonly report: AttackReport } | undefined
  readonly #leases = new LeaseKeeper({ undo: () => this.end() })

  constructor(roster: readonly RosterPeer[], begin: Begin) {
    this.#roster = new Map(roster.map(peer => [peer.name, peer]))
    this.#begin = begin
  }

  /** Returns the routes for the administration port. */
  routes(): Router {
    return express
      .Router()
      .put('/v1/attacks/:id', express.json({ limit: MAX_ORDER_BYTES }), (request, response) => {
        const order = bodyOf(attackOrderSchema, 'an attack', request.body, parameter(request, 'id'))
        this.#put(order)
        response.json({ id: order.id, endsAt: order.endsAt })
      })
      .delete('/v1/attacks/:id', (request, response) => {
        const id = parameter(request, 'id')
        if (this.#current?.id === id) this.end()
        if (this.#last?.id !== id) throw new HttpError('not-found', `no attack "${id}" is known`)
        response.json(this.#last.report)
      })
  }

  /** Ends the attack in force, if there is one. */
  end(): void {
    if (!this.#current) return
    const { id, from, end } = this.#current
    this.#leases.forget(id)
    this.#last = { id, report: { from, to: Math.round(Date.now()), identities: end() } }
    this.#current = undefined
  }

  /** Starts the ordered attack. An order with the id of the current attack only moves its end. */
  #put(order: AttackOrder): void {
    const leftMs = order.endsAt - Date.now()
    if (leftMs <= 0 || leftMs > MAX_LEASE_MS)
      throw new HttpError('refused', 'endsAt: must be within the next hour; are both clocks right?', 'endsAt')
    if (this.#current && this.#current.id !== order.id)
      throw new HttpError('refused', `id: attack "${this.#current.id}" is in force; wait for its end`, 'id')
    const victims = order.victims.map(name => {
      const victim = this.#roster.get(name)
      if (victim) return victim
      throw new HttpError(
        'refused',
        `victims: ${name} was not an honest node of the testnet when this attacker started`,
        'victims',
      )
    })
    this.#current ??= { id: order.id, from: Math.round(Date.now()), end: this.#begin(order, victims) }
    this.#leases.keep(order.id, undefined, order.endsAt)
  }
}
