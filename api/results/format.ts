// The version of a result as JSON: a verdict, the result of a suite or a shard, or the report of a search. Other
// programs read these too, so a later release only adds fields (docs/reference/stored-formats.md).

import { StoredFormat } from '../../foundation/stored-format.ts'

export const resultFormat = new StoredFormat({ name: 'result' })
