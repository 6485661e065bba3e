// Defines `trellis chaos merge`, which joins the results of the shards of a suite into one result.

import type { Command } from 'commander'
import { listed } from '../../../foundation/text/listed.ts'
import { mergeShards, resultFileOf } from '../../../sdk/suite/results.ts'
import type { SetExit } from '../../exit-codes.ts'
import type { Terminal } from '../../terminal.ts'
import { addResultOptions, checkReports, type ReportOptions, reportSuiteResult } from './reports.ts'

export function addMerge(chaos: Command, terminal: Terminal, setExit: SetExit): void {
  const merge = chaos
    .command('merge <results...>')
    .summary('join the results of the shards of a suite')
    .description(
      'Joins the results of `chaos run --shard`. Name the file of `--report-json` or the folder of the suite for each shard. The exit code is the result of the whole suite, which does not pass while a shard is missing.',
    )
  addResultOptions(merge).action((files: string[], options: ReportOptions) => {
    checkReports(options, files.map(resultFileOf))
    const { suiteResult, missing } = mergeShards(files)
    if (missing.length > 0) terminal.err(`missing shards: ${listed(missing.map(String))}`)
    reportSuiteResult(suiteResult, options, terminal, setExit)
  })
}
