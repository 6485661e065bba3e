// The routes at which a runner orders *maintenance*: commands and changes of files that a `restart` fault applies while
// the client is stopped. They run programs, so a node serves them only if it has an administration token.
import { json, Router } from 'express'
import { maintenanceOrderSchema } from '../../api/control/maintenance.ts'
import { bodyOf } from '../../runtime/http/admin.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import { MaintenanceFile } from '../../runtime/supervisor/maintenance-file.ts'

const PATH = '/v1/maintenance/:id'
/** An experiment in a cluster cannot be larger than this. */
const MAX_BODY_BYTES = 2 * 1_024 * 1_024

export function maintenanceRoutes(dataDir: string): Router {
  const file = new MaintenanceFile(dataDir)
  return Router()
    .put(PATH, json({ limit: MAX_BODY_BYTES }), ({ body, params: { id } }, response) => {
      file.write({ order: bodyOf(maintenanceOrderSchema, 'an order', body, id) })
      response.json({ id })
    })
    .get(PATH, ({ params: { id } }, response) => {
      const report = file.reportOn(id)
      if (!report) throw new HttpError('not-found', `the node has not begun with an order "${id}"`)
      response.json(report)
    })
    .delete(PATH, ({ params: { id } }, response) => {
      file.remove(id)
      response.json({ id })
    })
}
