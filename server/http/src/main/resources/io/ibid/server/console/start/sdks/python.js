import { javaString as literal } from '../literals.js';

/** @type {import('../snippets.js').Sdk} */
export const python = {
  id: 'python',
  label: 'Python',
  needs: 'Python 3.15 or newer',
  install: () => `python3 -m venv .venv
.venv/bin/pip install cbor2
.venv/bin/pip install --no-index --find-links ~/ibid-release ibid`,
  file: 'main.py',
  literal,
  program: ({ url, database, provider, needsToken }) => `${needsToken ? 'import os\n\n' : ''}from ibid import ${provider === null ? 'AuthenticationProvider, ' : ''}Ditto, DittoConfig, DittoConfigConnect

token = ${needsToken ? 'os.environ["TOKEN"]' : '"any token"'}
server = DittoConfigConnect.server(${literal(url)})
with Ditto.open(DittoConfig(database_id=${literal(database)}, connect=server)) as ditto:
    # Called whenever the app needs a login.
    ditto.auth.expiration_handler = lambda ditto, _: ditto.auth.login(token, ${provider === null ? 'AuthenticationProvider.DEVELOPMENT' : literal(provider)})
    ditto.sync.register_subscription("SELECT * FROM notes")
    ditto.sync.start()

    ditto.store.execute_sync("INSERT INTO notes DOCUMENTS (:note)", {"note": {"text": "Hello from Python"}})
    # Continues whenever the notes change, here or on another peer.
    for result in ditto.store.observe("SELECT * FROM notes"):
        print(*result.rows, sep="\\n", flush=True)`,
  run: '.venv/bin/python main.py',
  caOption: 'server_ca_file',
};
