// The variables that a client inherits from the environment of Trellis. It gets no other unless its Testnet lists it,
// because that environment has the secrets of a user or of a CI job. Pure.

import { startVariables } from '../clients/families/specs.ts'

const INHERITED = [
  // These describe the user and the machine.
  'PATH HOME USER LOGNAME SHELL TERM NO_COLOR TMPDIR TMP TEMP TZ TZDIR LANG LANGUAGE LC_[A-Z]+ LOCALE_ARCHIVE',
  'XDG_(CACHE|CONFIG|DATA|STATE)_HOME XDG_RUNTIME_DIR',
  // Programs need these to find their libraries and certificates.
  'LD_LIBRARY_PATH DYLD_(FALLBACK_)?LIBRARY_PATH NIX_LD(_LIBRARY_PATH)? SSL_CERT_(FILE|DIR) NODE_EXTRA_CA_CERTS',
  // Runtimes and the tools that choose their versions need these to start.
  'JAVA_HOME CLASSPATH NODE_(PATH|OPTIONS|COMPILE_CACHE|V8_COVERAGE) PYTHON(PATH|HOME) VIRTUAL_ENV CONDA_PREFIX',
  'GO(ROOT|PATH|CACHE|MODCACHE|TOOLCHAIN) (CARGO|RUSTUP|VOLTA|GEM)_HOME RUSTUP_TOOLCHAIN GEM_PATH (DOTNET|PYENV|RBENV)_ROOT',
  '(ASDF|MISE)_DATA_DIR (ASDF|NVM)_DIR',
  ...startVariables,
  // These are Trellis' own, and that by which its tests measure their processes.
  'TRELLIS_NATIVE_PROGRAM TRELLIS_ADOPTED TEST_FILE_RUN',
]
const INHERITED_NAME = new RegExp(`^(${INHERITED.join(' ').replaceAll(' ', '|')})$`)

/** Returns the part of the environment that clients, services and their commands inherit. */
export const inheritedVariables = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(env).filter(([name]) => INHERITED_NAME.test(name)))
