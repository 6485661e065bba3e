import { expect, test } from 'vitest'
import { isOwnPackage, packageOf, parseGoModules } from './go-modules.ts'

const modules = parseGoModules(
  [
    'path\tgithub.com/team/chain/cmd/chaind',
    'mod\tgithub.com/team/chain\tv1.0.0\th1:',
    'dep\tgithub.com/team/db\tv1.0.0\th1:',
    'dep\tgithub.com/other/engine\tv1.0.0',
    '=>\tgithub.com/team/engine\tv1.0.1\th1:',
    'dep\tgithub.com/other/engine/api\tv1.0.0\th1:',
    'dep\texample.org/local\tv0.0.0',
    '=>\t../local\t(devel)\t',
    'dep\tgithub.com/other/log\tv1.0.0',
    '=>\tgithub.com/third/log\tv1.0.1\th1:',
  ].join('\n'),
)

test.each([
  ['main.main', true],
  ['github.com/team/chain/store.(*DB).Commit', true],
  ['github.com/team/db.Open[github.com/other/log.Entry]', true],
  ['github.com/other/engine/votes.Count', true],
  ['example.org/local.Start', true],
  ['github.com/other/engine/api.Encode', false],
  ['github.com/other/log.Print', false],
  ['github.com/teams/chain.Run', false],
  ['github.com/team/chain/vendor/golang.org/x/net.Dial', false],
  ['slices.Sort[github.com/team/chain/store.Key]', false],
])('%s is the code of the client: %s', (name, isOwn) =>
  expect(isOwnPackage(modules, packageOf(modules, name))).toBe(isOwn),
)

test('a package has its dots back', () =>
  expect(packageOf(modules, 'gopkg.in/yaml%2ev3.(*parser).parse')).toBe('gopkg.in/yaml.v3'))
