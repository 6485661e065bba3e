// The entry point of the page. It connects to the command with the token in the page's address, and draws the page
// whenever its state changes.
import { render } from 'preact'
import { testnetNameOf } from '../sdk/watch/state.ts'
import { openSocket, type PageSocket } from './command/socket.ts'
import { PageStore } from './state/store.ts'
import { NoAccess, TestnetPage } from './views/page.tsx'

const root = document.body.appendChild(document.createElement('div'))

function show(socket: PageSocket): void {
  document.title = `${testnetNameOf(socket.greeting.testnet)} · Trellis`
  const store = new PageStore(socket)
  store.onChange = () => render(<TestnetPage store={store} state={store.state} />, root)
}

// The address of a later `trellis open` differs only in its fragment, for which browsers do not load a page again.
addEventListener('hashchange', () => location.reload())
openSocket(location.hash.slice(1)).then(show, () => render(<NoAccess />, root))
