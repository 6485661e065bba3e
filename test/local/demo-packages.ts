// Loaded with `--import`, this hides the packages that `npm run demo` does not install.
import { readFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { join } from 'node:path'
import { missingInDemo } from '../../tools/install-plan.ts'

const missing = missingInDemo(JSON.parse(readFileSync(join(import.meta.dirname, '../../package.json'), 'utf8')))

registerHooks({
  resolve: (specifier, context, next) => {
    if (missing.some(name => `${specifier}/`.startsWith(`${name}/`)))
      throw new Error(`${context.parentURL} imports ${specifier}, which tools/install-plan.ts leaves out of the demo`)
    return next(specifier, context)
  },
})
