import { type Coverage, mergeCoverage } from '../../api/observing/coverage.ts'

interface Covered {
  readonly coverage?: Coverage | undefined
  readonly others?: readonly Covered[] | undefined
}

/** Returns what has run in any of these records and of their other testnets; undefined when none has coverage. */
export const coverageOfAll = (records: readonly (Covered | undefined)[]): Coverage | undefined =>
  records
    .flatMap(record => [record, ...(record?.others ?? [])])
    .flatMap(record => record?.coverage ?? [])
    .reduce<Coverage | undefined>(mergeCoverage, undefined)
