// The bounded values that the schemas of a record share.

import { z } from 'zod'

export const millis = z.number().min(0)

export const MAX_TEXT_CHARS = 4_096

export const text = z.string().max(MAX_TEXT_CHARS)

export const recordedName = z.string().max(253)
