// Adds up the code coverage of several records.

import { type Coverage, mergeCoverage } from '../../api/observing/coverage.ts'

interface Covered {
  readonly coverage?: Coverage | undefined
  readonly others?: readonly Covered[] | undefined
}

/**
 * Returns the code that has run in any of these records, including their other testnets. Returns undefined if no record
 * has coverage.
 */
export const coverageOfAll = (records: readonly (Covered | undefined)[]): Coverage | undefined =>
  records
    .flatMap(record => [record, ...(record?.others ?? [])])
    .flatMap(record => record?.coverage ?? [])
    .reduce<Coverage | undefined>(mergeCoverage, undefined)
