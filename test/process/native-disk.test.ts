// What the native tracer does to the calls and files of real processes. clients/disks.test.ts has whole testnets.
import { execFileSync, spawn } from 'node:child_process'
import {
  chmodSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import * as fc from 'fast-check'
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import type { FolderModel } from '../../api/control/host-faults.ts'
import { readFolderChanges } from '../../runtime/host/folder-changes.ts'
import { applyFileLoss } from '../../runtime/host/lose-data.ts'
import { NativeTracer } from '../../runtime/host/native.ts'
import { lettersOf, modelPages, pageSteps } from '../fixtures/page-model.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { sanitizedTracer } from '../support/sanitized-tracer.ts'
import { cutPowerOfSqlite, sqliteCases } from '../support/sqlite-losses.ts'

const tracer = sanitizedTracer()
if ('problem' in tracer) console.log(`skipped: ${tracer.problem}`)

function dataFolder(): string {
  const { root, remove } = temporaryRoot()
  onTestFinished(remove)
  mkdirSync(join(root, 'data'))
  return join(root, 'data')
}

/** Returns a node's folder on another mount than its data, as in a container. */
function distantHome(): string {
  const home = mkdtempSync('/dev/shm/trellis-')
  onTestFinished(() => rmSync(home, { recursive: true }))
  return home
}

/** Runs the script (test/fixtures/disk-user.ts) in a data folder. */
async function run(script: string, mode = 'above', folder = dataFolder(), home = folder) {
  const user = [process.execPath, join(import.meta.dirname, '../fixtures/disk-user.ts'), folder, script, home]
  const child = spawn('program' in tracer ? tracer.program : '', [mode, ...user], { detached: true })
  const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr)])
  expect(errors).toBe('')
  return {
    folder,
    result: JSON.parse(output),
    counters: new NativeTracer(folder, true).counters(),
    losePower: (laterMs = 0, how: { torn?: true; folders?: FolderModel } = {}) => {
      const { watchedSince, folders, unsynced, ...lost } =
        applyFileLoss(home, { kind: 'powerLoss', ...how }, Date.now() + laterMs, {
          dataPaths: home === folder ? [] : [folder],
        }) ?? {}
      return watchedSince === undefined ? undefined : lost
    },
    read: (file: string) => readFileSync(join(folder, file), 'utf8'),
  }
}

/** Returns the content of each file by its path, and a slash for each folder. */
function treeOf(folder: string): Record<string, string> {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true }).flatMap(entry => {
    const path = join(entry.parentPath, entry.name)
    if (path.includes(HOST_FOLDER)) return []
    return [[path.slice(folder.length + 1), entry.isDirectory() ? '/' : readFileSync(path, 'utf8')]]
  })
  return Object.fromEntries(entries)
}

const WATCH = "await apply({ kind: 'powerLoss' })"
const ATTEMPT =
  "const attempt = work => { try { work(); return 'ok' } catch (error) { return error.code ?? 'failed' } }"

let pageUser: string
beforeAll(() => {
  if ('problem' in tracer) return
  const { root, remove } = temporaryRoot()
  pageUser = join(root, 'page-user')
  execFileSync('cc', ['-o', pageUser, join(import.meta.dirname, '../fixtures/page-user.c')])
  return remove
})

describe.skipIf('problem' in tracer)('a power loss', () => {
  /** Each begins with a file `f` that holds "old", and ends with what it must hold after the power loss. */
  const cases: Readonly<Record<string, readonly [script: string, kept: string]>> = {
    'an append': ["fs.appendFileSync(f, '1')", 'old'],
    'an append after a sync': ["fs.appendFileSync(f, '1', { flush: true }); fs.appendFileSync(f, '2')", 'old1'],
    'a sync through another descriptor': ["fs.appendFileSync(f, '1'); fs.fdatasyncSync(fs.openSync(f, 'r'))", 'old1'],
    'a sync by another thread': ["await fs.promises.appendFile(f, '1', { flush: true })", 'old1'],
    'a sync by another process': ["fs.appendFileSync(f, '1'); sh('sync ' + f)", 'old1'],
    'a write by another process': ["sh('printf 1 >> ' + f)", 'old'],
    'a file that is written anew': ["fs.writeFileSync(f, 'new text')", 'old'],
    'a write of several parts': [
      "fs.writevSync(fs.openSync(f, 'r+'), [Buffer.from('1'), Buffer.from('234')], 1)",
      'old',
    ],
    'a synchronous write': ["fs.appendFileSync(f, '1'); fs.writeSync(fs.openSync(f, 'as'), '2')", 'old12'],
    'a rename after a sync': ["fs.writeFileSync('new', '1', { flush: true }); fs.renameSync('new', f)", '1'],
    'a rename without a sync': ["fs.writeFileSync('new', '1'); fs.renameSync('new', f)", ''],
    'a new file in the place of a deleted one': [
      "fs.writeFileSync(f, '1'); fs.rmSync(f); fs.writeFileSync(f, '2', { flush: true })",
      '2',
    ],
    'a file outside of the data folder': [
      "fs.renameSync(f, '../' + f); fs.symlinkSync('../' + f, f); fs.appendFileSync(f, '1')",
      'old1',
    ],
    'a truncation that was synced': [
      "const d = fs.openSync(f, 'r+'); fs.ftruncateSync(d, 1); fs.fdatasyncSync(d)",
      'o',
    ],
    'a truncation that fails': [
      "try { fs.writeFileSync(f, '', { flag: 'wx' }) } catch {}; fs.writeSync(fs.openSync(f, 'as'), '1')",
      'old1',
    ],
  }

  test.each(['above', 'beside'])('drops exactly what has no sync, with the tracer %s', async mode => {
    const all = Object.entries(cases).map(([name, [script, kept]], index) => ({ name, script, kept, f: `f${index}` }))
    const { losePower, read } = await run(
      [
        ...all.map(({ f }) => `fs.writeFileSync('${f}', 'old')`),
        WATCH,
        ...all.map(({ f, script }) => `{ const f = '${f}'; ${script} }`),
      ].join('\n'),
      mode,
    )
    expect(losePower()).toEqual({ bytes: 16, files: ['f0', 'f1', 'f10', 'f5', 'f6', 'f7'] })
    expect(all.map(({ name, f }) => [name, read(f)])).toEqual(all.map(({ name, kept }) => [name, kept]))
    expect(losePower()).toEqual({ bytes: 0, files: [] })
  })

  test('that tears leaves each sector old or new, and changes no synced byte', async () => {
    const { losePower, read } = await run(`const files = Array.from({ length: 20 }, (_, f) => String(f))
      for (const f of files) fs.writeFileSync(f, 'o'.repeat(2_048))
      ${WATCH}
      for (const f of files) fs.writeSync(fs.openSync(f, 'r+'), 'n'.repeat(4_000), 700)`)
    losePower(0, { torn: true })
    const contents = Array.from({ length: 20 }, (_, f) => read(`${f}`))
    for (const content of contents) expect(content).toMatch(/^o{700}(o{324}|n{324})(o{512}|n{512}){2}(n{512})*$/)
    expect([contents.some(each => each.includes('no')), contents.some(each => each.length > 2_048)]).toEqual([
      true,
      true,
    ])
  })

  const BEFORE = { d: '/', 'd/f': 'old', g: 'old' }
  const SETUP = `sh('mkdir d; printf old > d/f; printf old > g'); ${WATCH}`
  const REPLACE = 'printf new > d/t; sync d/t; mv d/t d/f'
  /** Each row has what differs from BEFORE after the power loss, in the ordered and in the strict model. */
  test.each<[string, object, object]>([
    [REPLACE, { 'd/t': 'new' }, {}],
    [`${REPLACE}; sync d`, { 'd/f': 'new' }, { 'd/f': 'new' }],
    [`${REPLACE}; printf 1 >> g; sync -d g`, { 'd/f': 'new', g: 'old1' }, { g: 'old1' }],
    [`${REPLACE}; printf 1 1<> g; sync -d g`, { 'd/t': 'new', g: '1ld' }, { g: '1ld' }],
    ['printf new > t; rm g', { t: '', g: undefined }, {}],
    ['ln g h; ln -s g s; rm -r d; mkdir e; mv g e', {}, {}],
    ['mkdir e; printf new > e/f; sync e/f e', { e: '/', 'e/f': 'new' }, {}],
    ['mv g d; sync .', { g: undefined, 'd/g': 'old' }, { g: undefined }],
  ])('treats the folders after `%s` as each model says', { tags: ['full'] }, async (line, ordered, strict) => {
    for (const [folders, changes] of [
      ['ordered', ordered],
      ['strict', strict],
    ] as const) {
      const { folder, losePower } = await run(`${SETUP}; sh('${line}')`)
      losePower(0, { folders })
      expect(treeOf(folder), folders).toEqual({ ...BEFORE, ...changes })
    }
  })

  test('counts no sync that the kernel refuses, or that is for another file system', async () => {
    // The flag is O_PATH.
    const { result, folder, losePower } = await run(`${ATTEMPT}; ${SETUP}
      sh('${pageUser} m truncate 1 fdatasync 0; ${REPLACE}; printf 1 >> g; sync -f /proc; sync /dev/shm')
      sh('! ${pageUser} m map 0 store 0 msync-unaligned 0')
      return ['d', 'g'].map(path => attempt(() => fs.fsyncSync(fs.openSync(path, 0o10000000))))`)
    losePower()
    expect([result, treeOf(folder)]).toEqual([['EBADF', 'EBADF'], { ...BEFORE, 'd/t': 'new', m: '\0'.repeat(4_096) }])
  })

  test('undoes the rename of a file that was synced through a mapping, in a folder behind a link', async () => {
    const { folder, read } = await run(`${SETUP}; sh('${pageUser} t truncate 1 map 0 store 0 msync 0; mv t g')`)
    symlinkSync(folder, `${folder}-link`)
    applyFileLoss(`${folder}-link`, { kind: 'powerLoss' }, 0)
    expect([read('g'), lettersOf(read('t'))]).toEqual(['old', 'c'])
  })

  test.each([
    ['onto itself', "fs.renameSync('d', 'd')", undefined],
    ['out and back', "sh('mv d ..; mv ../d .')", expect.stringContaining('moved a folder out')],
    ['into its former child', "sh('mkdir -p a/b; sync a .; mv a/b b; mv a b; sync b')", undefined],
  ])('keeps the synced files when a folder has moved %s', { tags: ['full'] }, async (_, script, blind) => {
    const { folder } = await run(`${SETUP}; ${script}`)
    const lost = applyFileLoss(folder, { kind: 'powerLoss', folders: 'strict' }, 0)
    expect([treeOf(folder), lost?.blind]).toEqual([BEFORE, blind])
  })

  test('needs no room for the changes in a folder whose deletion is synced', { tags: ['full'] }, async () => {
    const { folder } = await run(`${SETUP}; sh('mkdir d/e; printf 1 > d/e/f; rm -r d; sync .')`)
    expect(readFolderChanges(folder, 'strict').changes).toEqual([])
  })

  test('empties a file on another mount that was replaced twice without a sync', async () => {
    const script = `${SETUP}; sh('for n in 1 2; do printf $n > t; mv t g; done')`
    const { folder, losePower } = await run(script, 'above', dataFolder(), distantHome())
    expect(losePower()).toEqual({ bytes: 1, files: [join(folder, 'g')] })
    expect([treeOf(folder), readdirSync(folder)]).toEqual([{ ...BEFORE, g: '' }, ['d', 'g']])
  })

  test.each(['its own', 'another'])(
    'can undo any series of changes to folders on %s mount, across a kill',
    async mount => {
      const path = fc.constantFrom('d', 'e', 'g', 'd/f', 'd/e', 'e/f', 'e/e', 'e/e/f').map(name => `r + '/${name}'`)
      const step = fc.oneof(
        fc
          .tuple(fc.constantFrom('rename', 'rename', 'link'), path, path)
          .map(([call, a, b]) => `${call}Sync(${a}, ${b})`),
        fc.tuple(fc.constantFrom('mkdir', 'rm'), path).map(([call, a]) => `${call}Sync(${a}, { recursive: true })`),
        fc.tuple(fc.constantFrom('write', 'append'), path).map(([call, a]) => `${call}FileSync(${a}, '1')`),
      )
      const roots = Array.from({ length: 40 }, (_, root) => root)
      // Each call of `sample` begins with the same seed.
      const calls = await fc.sample(step, { numRuns: 2 * 15 * roots.length })
      const steps = () =>
        calls
          .splice(0, 15)
          .map(call => `try { fs.${call} } catch {}`)
          .join(' ')
      const script = () => `${WATCH}; ${roots.map(root => `{ const r = ${root}; ${steps()} }`).join('\n')}`
      const folder = dataFolder()
      for (const root of roots) {
        mkdirSync(join(folder, `${root}/d`), { recursive: true })
        for (const file of ['d/f', 'g']) writeFileSync(join(folder, `${root}/${file}`), `${root} ${file}`)
      }
      const before = treeOf(folder)
      const home = mount === 'another' ? distantHome() : folder
      await run(script(), 'above', folder, home)
      const { losePower } = await run(script(), 'above', folder, home)
      expect(treeOf(folder)).not.toEqual(before)
      losePower(0, { folders: 'strict' })
      expect(treeOf(folder)).toEqual(before)
    },
  )

  test('keeps what a later process has synced, and names the syncs that are missing', async () => {
    const { folder } = await run(`${SETUP}; sh('printf 1 > g; printf 1 > h; printf 1 > i; ${REPLACE}')`)
    await run(`${WATCH}; sh('sync h .; printf 2 >> g')`, 'above', folder)
    expect(applyFileLoss(folder, { kind: 'powerLoss', folders: 'strict' }, 0)?.unsynced).toEqual([
      { file: 'g', what: 'writes' },
      { file: 'i', what: 'writes' },
      { file: 'd/f', what: 'rename' },
    ])
    expect(treeOf(folder)).toEqual({ ...BEFORE, h: '1', i: '' })
  })

  test('keeps what the scripts of an entrypoint wrote, but not what the client wrote, also before a kill', async () => {
    const { folder } = await run(`${WATCH}; sh('mkdir old'); sh('sync .'); fs.writeFileSync('old/chain', '1')`)
    // The shell stays the parent of a client that writes before it answers.
    const client = `printf 1 > chain; echo; read line`
    const entrypoint = `mkdir keys; printf 1 | tee keys/a; cp keys/a keys/b; printf 1 > keys/c; sh -c "${client}"; true`
    const script = `${WATCH}; await tracer.request('preparing', 1)
      const child = spawn('sh', ['-c', '${entrypoint}'])
      for await (const text of child.stdout.iterator({ destroyOnReturn: false })) if (text.includes('\\n')) break
      await tracer.request('preparing', 0); sh('printf 1 > later')`
    await run(script, 'above', folder)
    applyFileLoss(folder, { kind: 'powerLoss', folders: 'strict' }, 0)
    expect(treeOf(folder)).toEqual({ old: '/', keys: '/', 'keys/a': '1', 'keys/b': '1', 'keys/c': '1' })
  })

  test('reaches the data through a symbolic link, a hard link and a bind mount', { tags: ['full'] }, async () => {
    const { folder, losePower } = await run(`${SETUP}
      sh('cd ..; ln -s data soft; ln data/g hard; mkdir bound; printf 1 > soft/s; printf 1 >> hard')
      sh('cd ..; unshare -rm sh -c "mount -n --bind data/d bound && printf 1 > $PWD/bound/f && rm $PWD/bound/f"')`)
    expect(losePower(0, { folders: 'strict' })).toEqual({ bytes: 3, files: ['g', 's', 'd/f'] })
    expect(treeOf(folder)).toEqual(BEFORE)
  })

  test('says so when it has kept changes of folders for which it had no room', { tags: ['full'] }, async () => {
    const { folder, losePower } = await run(`${WATCH}; for (let f = 0; f <= 4_096; f++) fs.mkdirSync(String(f))`)
    expect([losePower(), treeOf(folder)]).toEqual([expect.objectContaining({ hasOverflowed: true }), { 0: '/' }])
  })

  test.each(sqliteCases)('breaks SQLite only without syncs: $journal, $folders', { tags: ['full'] }, async each => {
    const program = 'program' in tracer ? tracer.program : ''
    expect(await cutPowerOfSqlite(program, { ...each, synchronous: 'EXTRA' }, 6)).toMatchObject({ survived: 6 })
    expect(await cutPowerOfSqlite(program, { ...each, synchronous: 'OFF' }, 10)).toHaveProperty('failure')
  })

  test('leaves each file as it was at its last sync, whatever was done to it', async () => {
    const place = fc.nat(40)
    const step = fc.oneof(
      fc.tuple(place, place).map(([at, n]) => `fs.writeSync(d, '${n}'.repeat(${n}), ${at})`),
      place.map(n => `fs.writeSync(d, 'p${n}')`),
      place.map(n => `fs.appendFileSync(f, 'a${n}')`),
      place.map(n => `fs.ftruncateSync(d, ${n})`),
      place.map(n => `fs.writeFileSync(f, 'w${n}')`),
      fc.constant("fs.fsyncSync(d); synced[f] = fs.readFileSync(f, 'utf8')"),
    )
    const files = await fc.sample(fc.array(step, { maxLength: 12, size: 'max' }), { numRuns: 150 })
    const scripts = files.map(
      (steps, f) => `{ const f = '${f}', d = fs.openSync(f, 'w+'); synced[f] = ''; ${steps.join('; ')} }`,
    )
    const { result, losePower, read } = await run(`const synced = {}; ${WATCH}; ${scripts.join('\n')} return synced`)
    expect(losePower()).not.toMatchObject({ bytes: 0 })
    for (const [f, steps] of files.entries()) expect(read(`${f}`), steps.join('\n')).toBe(result[f])
  })

  test('leaves each page as it was at its last sync, also with mappings and with syncs of a range', async () => {
    const steps = fc.array(fc.tuple(fc.constantFrom(...pageSteps), fc.nat(4)), { maxLength: 20, size: 'max' })
    const samples = await fc.sample(steps, { numRuns: 200 })
    const files = samples.map(modelPages)
    const lines = files.map(({ words }, f) => `${pageUser} ${f} ${words}`)
    const { losePower, read } = await run(`${WATCH}; sh('${lines.join(' && ')}')`)
    losePower()
    for (const [f, { words, onDisk }] of files.entries()) expect(lettersOf(read(`${f}`)), words).toBe(onDisk)
  })

  test('drops what is stored through a mapping from before the watch, and lets `msync` save no other file', async () => {
    const { losePower, read } = await run(`
      const user = spawn('${pageUser}', 'f truncate 3 map 0 store 0 wait 0 store 0 store 1 store 2 msync 1'.split(' '))
      await once(user.stdout, 'data')
      ${WATCH}; fs.writeFileSync('g', '1'); user.stdin.end(); await once(user, 'exit')`)
    expect([losePower(), lettersOf(read('f')), read('g')]).toEqual([{ bytes: 8_193, files: ['f', 'g'] }, 'cf.', ''])
  })

  test('handles a mapped file of a terabyte, allocated space, and any number of writes to one page', async () => {
    const { losePower, read } = await run(`fs.writeFileSync('g', 'old'); ${WATCH}
      sh('${pageUser} f truncate ${2 ** 28} map 0 store 0 fdatasync 0 store 0; ${pageUser} h allocate 9')
      const d = fs.openSync('g', 'r+'), bytes = Buffer.alloc(2 ** 20, 1)
      for (let count = 0; count < 600; count++) fs.writeSync(d, bytes, 0, bytes.length, 0)`)
    expect([losePower(), read('g')]).toEqual([{ bytes: 4_096 + 2 ** 20, files: ['f', 'g'] }, 'old'])
  })

  test('stops a watched process only at calls that may change a file, and lets it and its children work on afterwards', async () => {
    const { result, read } = await run(`${WATCH}; const sink = fs.openSync('/dev/null', 'w')
      const stops = () => Number(/^voluntary_ctxt_switches:\\s+(\\d+)/m.exec(fs.readFileSync('/proc/thread-self/status', 'utf8'))[1])
      const before = stops()
      for (let count = 0; count < 2_000; count++) fs.writeSync(sink, String(fs.existsSync('f')))
      const during = stops() - before
      await apply()
      fs.writeFileSync('f', '1'); sh('printf 2 >> f; TRELLIS_NATIVE_EXEMPT=1 sh -c "printf 3 >> f"')
      return during`)
    expect([result < 1_000, read('f')]).toEqual([true, '123'])
  })

  test('sees the writes to files that get the numbers of descriptors which it has spared', async () => {
    const { result, losePower } = await run(`
      const sinks = [0, 1, 2].map(() => fs.openSync('/dev/null', 'w'))
      ${WATCH}; sh('printf 1 > child')
      for (const sink of sinks) fs.closeSync(sink)
      const files = []
      for (const name of 'abc') { files.push(fs.openSync(name, 'w')); await new Promise(done => fs.write(files.at(-1), '1', done)) }
      return files.some(file => sinks.includes(file))`)
    expect([result, losePower()]).toEqual([true, { bytes: 4, files: ['a', 'b', 'c', 'child'] }])
  })

  test('drops a write however old it is, and keeps what `sync` has covered', async () => {
    const late = await run(`${WATCH}; fs.writeFileSync('f', '1')`)
    expect([late.losePower(3_600_000), late.read('f')]).toEqual([{ bytes: 1, files: ['f'] }, ''])
    const synced = await run(`${WATCH}; fs.writeFileSync('f', '1'); sh('sync -f .')`)
    expect([synced.losePower(), synced.read('f')]).toEqual([{ bytes: 0, files: [] }, '1'])
  })

  test('says that it saw no write, and names a file outside that was written and still exists', async () => {
    const { losePower } = await run(`${WATCH}; sh('printf 1 > ../scratch; printf 1 > ../db; rm ../scratch')`)
    expect(losePower()).toEqual({
      bytes: 0,
      files: [],
      wroteNothing: true,
      wroteOutside: expect.stringMatching(/\/db$/),
    })
  })

  test.each([
    ['printf 1 > t; ln t db; rm t', true],
    ['printf 1 > db; ! rmdir db', true],
    ['printf 1 > t; mv t db; printf 2 > t; mv t db; rm db', false],
    ['printf 1 > node.pid; printf 1 > node.lock', false],
  ])('knows whether `%s` leaves data outside', { tags: ['full'] }, async (line, isOutside) => {
    const { losePower } = await run(`${WATCH}; sh('cd ..; ${line}')`)
    expect('wroteOutside' in losePower()!).toBe(isOutside)
  })

  test('drops the content of a file that got its name after it was written', async () => {
    // The flags are O_TMPFILE and O_RDWR. A new lease makes the tracer forget the files that are deleted.
    const { result, losePower, read } = await run(`${WATCH}
      const [d, unused] = [0, 1].map(() => fs.openSync('.', 0o20000002 | fs.constants.O_DIRECTORY))
      fs.writeSync(d, '1'); fs.writeSync(unused, '1'); fs.closeSync(unused)
      await apply({ kind: 'powerLoss', endsAt: Date.now() + 90_000 })
      sh('ln -L /proc/' + process.pid + '/fd/' + d + ' f')
      return fs.readdirSync('${HOST_FOLDER}/unsynced').filter(name => /^\\d/.test(name)).length`)
    expect([result, losePower(), read('f')]).toEqual([1, { bytes: 1, files: ['f'] }, ''])
  })

  test('drops nothing once the watch has ended, and does not claim that all was synced', async () => {
    const { losePower, read } = await run(`${WATCH}; fs.writeFileSync('f', '1'); await apply()`)
    expect([losePower(), read('f')]).toEqual([undefined, '1'])
  })

  test('drops a write whose sync has failed', async () => {
    const { result, losePower, read } = await run(`${ATTEMPT}; ${WATCH}
      const d = fs.openSync('f', 'w'); fs.writeSync(d, '1')
      await apply({ kind: 'powerLoss' }, { kind: 'disk', errors: 1 })
      return attempt(() => fs.fsyncSync(d))`)
    expect([result, losePower(), read('f')]).toEqual(['EIO', { bytes: 1, files: ['f'] }, ''])
  })

  test('goes on watching while Node.js changes its sockets through a ring', async () => {
    const { losePower, read } = await run(`${SETUP}
      const net = process.getBuiltinModule('net')
      const server = net.createServer().listen(0, '127.0.0.1')
      await once(server, 'listening')
      net.connect(server.address().port, '127.0.0.1')
      await once(server, 'connection')
      fs.appendFileSync('g', '2')`)
    expect([losePower(), read('g')]).toEqual([{ bytes: 1, files: ['g'] }, 'old'])
  })

  /** Perl makes a ring without an array of indexes, maps its requests, and submits one that is not for epoll. */
  const ringUser = `$p = pack("L30", 0, 0, 0x10000); $ring = syscall(425, 4, $p);
    syscall(${process.arch === 'x64' ? 9 : 222}, 0, 256, 3, 1, $ring, 0x10000000); syscall(426, $ring, 1, 0, 0, 0, 0)`

  test.each([
    ['io_uring', `sh(${JSON.stringify(`perl -e '${ringUser}'`)})`],
    // This is io_submit without requests.
    ['Linux AIO', `sh('perl -e "syscall(${process.arch === 'x64' ? 209 : 2}, 0, 0, 0)"')`],
    [
      'more than 512 MiB',
      "fs.writeFileSync('g', ''); fs.truncateSync('g', 2 ** 30); sh('sync g'); fs.truncateSync('g')",
    ],
  ])('keeps all writes and says why when it meets %s', async (reason, script) => {
    const { losePower, read } = await run(
      `${WATCH}; fs.writeFileSync('f', '1'); ${script}; fs.appendFileSync('f', '2')`,
    )
    expect([losePower(), read('f')]).toEqual([{ bytes: 0, files: [], blind: expect.stringContaining(reason) }, '12'])
  })
})

describe.skipIf('problem' in tracer)('a disk', () => {
  test('that is full fails the writes of all processes to the data folder, and no others', async () => {
    const { result, counters, read } = await run(`${ATTEMPT}
      const d = fs.openSync('f', 'w')
      await apply({ kind: 'disk', full: true })
      const during = [() => fs.writeSync(d, '1'), () => sh('printf 2 >> f'), () => fs.fsyncSync(d), () => fs.writeFileSync('../g', '1')].map(attempt)
      await apply()
      return [...during, attempt(() => fs.writeSync(d, '3'))]`)
    expect(result).toEqual(['ENOSPC', 'failed', 'ok', 'ok', 'ok'])
    expect([read('f'), counters.failedCalls]).toEqual(['3', 2])
  })

  test('that fails also fails the sync of a mapping, if its file is in the data folder', async () => {
    const { result, counters } = await run(`${ATTEMPT}
      await apply({ kind: 'disk', errors: 1 })
      const steps = [['f', 'msync'], ['f', 'msync-later'], ['../g', 'msync']]
      return steps.map(([file, step]) => attempt(() => sh('${pageUser} ' + file + ' truncate 1 map 0 store 0 ' + step + ' 0')))`)
    expect([result, counters.failedCalls]).toEqual([['failed', 'ok', 'ok'], 1])
  })

  test('that is slow and failing delays each call, and fails its share', async () => {
    const { result, counters, read } = await run(`${ATTEMPT}
      const d = fs.openSync('f', 'w')
      await apply({ kind: 'disk', delayMs: 5, errors: 0.5 })
      const began = Date.now(), outcomes = Array.from({ length: 100 }, () => attempt(() => fs.writeSync(d, '1')))
      return { ms: Date.now() - began, failed: outcomes.filter(outcome => outcome === 'EIO').length }`)
    expect(result.ms).toBeGreaterThanOrEqual(499)
    expect(counters).toMatchObject({ delayedCalls: 100, failedCalls: result.failed })
    expect(read('f').length).toBe(100 - result.failed)
    expect(Math.abs(result.failed - 50)).toBeLessThan(30)
  })

  test('is healthy and untraced at the end of its lease, although the node cannot end the fault', async () => {
    const { result, read } = await run(`
      await apply({ kind: 'disk', delayMs: 600_000, endsAt: Date.now() + 1_000 })
      fs.writeFileSync('f', '1')
      while (!fs.readFileSync('/proc/self/status', 'utf8').includes('TracerPid:\\t0')) {}
      return true`)
    expect([result, read('f')]).toEqual([true, '1'])
  })
})

test('damage hits the regular files that match, and follows no link', () => {
  const folder = dataFolder()
  mkdirSync(join(folder, 'db'))
  for (const file of ['db/a.log', 'db/b.txt', '../outside.log']) writeFileSync(join(folder, file), '0123')
  symlinkSync('../../outside.log', join(folder, 'db/link.log'))
  symlinkSync('..', join(folder, 'up'))
  linkSync(join(folder, '../outside.log'), join(folder, 'db/hard.log'))
  const damage = (how: 'flip' | 'truncate', at: number) =>
    applyFileLoss(folder, { kind: 'damage', file: '**/*.log', how, at }, 0)
  expect(damage('truncate', 0.5)).toEqual({ bytes: 2, files: ['db/a.log'] })
  expect(damage('flip', 1)).toEqual({ bytes: 1, files: ['db/a.log'] })
  expect(readFileSync(join(folder, 'db/a.log'))).toEqual(Buffer.of(0x30, 0xce))
})

test('damage passes over what the user of the node may not change', () => {
  const folder = dataFolder()
  mkdirSync(join(folder, 'lost+found'), { mode: 0 })
  for (const file of ['a.log', 'b.log']) writeFileSync(join(folder, file), '0123')
  for (const [path, mode] of Object.entries({ '..': 0o755, '.': 0o755, 'a.log': 0o444, 'b.log': 0o666 }))
    chmodSync(join(folder, path), mode)
  // Root may change everything.
  const script = `const { applyFileLoss } = await import(process.argv[1])
    if (process.getuid() === 0) process.setuid(65534)
    console.log(applyFileLoss(process.argv[2], { kind: 'damage', file: '*.log', how: 'flip', at: 0 }, 0).files.join())`
  const source = join(import.meta.dirname, '../../runtime/host/lose-data.ts')
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', script, source, folder])
  chmodSync(join(folder, 'lost+found'), 0o700)
  expect(String(output)).toBe('b.log\n')
})
