// Parses paths and query strings. Every error names the field at fault.

import type { Request } from 'express'
import { MAX_HASH_CHARS } from '../../api/values/hash.ts'
import { HttpError } from './errors.ts'

const hex32 = /^[0-9a-f]{64}$/

/**
 * Returns a path parameter of 64 lowercase hex digits.
 * @throws HttpError
 */
export function hexParameter(request: Request, name: string): string {
  const value = parameter(request, name)
  if (!hex32.test(value)) throw new HttpError('bad-request', `${name}: expected 64 lowercase hex digits`, name)
  return value
}

/**
 * Returns a path parameter of 1 to `maxChars` characters.
 * @throws HttpError
 */
export function parameter(request: Request, name: string, maxChars = 253): string {
  const value = request.params[name]
  if (typeof value !== 'string' || value.length === 0 || value.length > maxChars) {
    throw new HttpError('bad-request', `${name}: expected 1 to ${maxChars} characters`, name)
  }
  return value
}

/**
 * Returns a path parameter that is a block's hash, or its height as a number.
 * @throws HttpError
 */
export function hashOrHeight(request: Request, name: string, isAnyNotation = false): string | number {
  const value = parameter(request, name, MAX_HASH_CHARS)
  if (/^\d{1,15}$/.test(value)) return Number(value)
  if (isAnyNotation || hex32.test(value)) return value
  throw new HttpError('bad-request', `${name}: expected a height or a hash of 64 lowercase hex digits`, name)
}

/**
 * Returns a query parameter as an integer from `min` to `max`, or `otherwise` if it is absent.
 * @throws HttpError
 */
export function integerQuery(request: Request, name: string, min: number, max: number, otherwise: number): number {
  const value = textQuery(request, name)
  if (value === undefined) return otherwise
  const number = /^\d{1,15}$/.test(value) ? Number(value) : Number.NaN
  if (!(number >= min && number <= max)) {
    throw new HttpError('bad-request', `${name}: expected a whole number from ${min} to ${max}`, name)
  }
  return number
}

/**
 * Returns a query parameter, or undefined if it is absent.
 * @throws HttpError if it is given more than once.
 */
export function textQuery(request: Request, name: string): string | undefined {
  const value = request.query[name]
  if (value === undefined) return undefined
  if (typeof value !== 'string') throw new HttpError('bad-request', `${name}: given more than once`, name)
  return value
}

/** Refuses unknown query parameters, so that a typo is not taken for a default. @throws HttpError */
export function onlyQuery(request: Request, ...names: string[]): void {
  for (const name of Object.keys(request.query)) {
    if (names.includes(name)) continue
    const known = names.length > 0 ? `known: ${names.join(', ')}` : 'this path takes none'
    throw new HttpError('bad-request', `${name.slice(0, 64)}: unknown query parameter; ${known}`, name.slice(0, 64))
  }
}
