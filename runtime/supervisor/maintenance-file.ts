// The file that passes a maintenance order (api/control/maintenance.ts) from one process of a node to the next. The
// next process carries the order out, and writes its report into the same file.
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { z } from 'zod'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import {
  type MaintenanceReport,
  maintenanceOrderSchema,
  maintenanceReportSchema,
} from '../../api/control/maintenance.ts'
import { tryParseJson } from '../../foundation/json/json.ts'

const contentSchema = z.object({ order: maintenanceOrderSchema, report: maintenanceReportSchema.optional() })
type Content = z.infer<typeof contentSchema>

export class MaintenanceFile {
  readonly #path: string

  /** `dataDir` is the node's folder. */
  constructor(dataDir: string) {
    this.#path = join(dataDir, HOST_FOLDER, 'maintenance.json')
  }

  read(): Content | undefined {
    return existsSync(this.#path)
      ? contentSchema.safeParse(tryParseJson(readFileSync(this.#path, 'utf8'))).data
      : undefined
  }

  write(content: Content): void {
    mkdirSync(dirname(this.#path), { recursive: true, mode: 0o700 })
    writeFileSync(`${this.#path}.new`, JSON.stringify(content), { mode: 0o600 })
    renameSync(`${this.#path}.new`, this.#path)
  }

  /** Returns the report on this order; undefined until the node has begun with it. */
  reportOn(id: string): MaintenanceReport | undefined {
    const { order, report } = this.read() ?? {}
    return order?.id === id ? report : undefined
  }

  /** Removes this order with its report. */
  remove(id: string): void {
    if (this.read()?.order.id === id) rmSync(this.#path, { force: true })
  }
}
