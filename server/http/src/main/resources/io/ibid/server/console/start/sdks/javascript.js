import { javaScriptString as literal } from '../literals.js';

/** @type {import('../snippets.js').Sdk} */
export const javascript = {
  id: 'javascript',
  label: 'JavaScript',
  needs: 'Node 26 or newer',
  install: (version) => `npm init --yes
npm install ~/ibid-release/ibid-sdk-${version}.tgz`,
  file: 'hello.mjs',
  literal,
  program: ({ url, database, provider, needsToken }) => `import { ${provider === null ? 'Authenticator, ' : ''}Ditto, DittoConfig } from '@ibid/sdk';

const token = ${needsToken ? 'process.env.TOKEN' : "'any token'"};
const config = new DittoConfig(${literal(database)}, { mode: 'server', url: ${literal(url)} });
const ditto = await Ditto.open(config);

// Called whenever the app needs a login.
await ditto.auth.setExpirationHandler(() => ditto.auth.login(token, ${provider === null ? 'Authenticator.DEVELOPMENT_PROVIDER' : literal(provider)}));
ditto.sync.registerSubscription('SELECT * FROM notes');
ditto.sync.start();

// Called whenever the notes change, here or on another peer.
ditto.store.registerObserver('SELECT * FROM notes', (result) => {
  for (const item of result.items) console.log(item.value);
});
await ditto.store.execute('INSERT INTO notes DOCUMENTS (:note)', { note: { text: 'Hello from JavaScript' } });`,
  run: 'node hello.mjs',
  caOption: 'serverCaFile',
  variant: {
    title: 'Use it in a browser',
    text: 'The same code runs in a page that a bundler such as Vite builds. There, set token to the token of your user. React apps also get these hooks.',
    code: () => "import { DittoProvider, useDitto, useQuery } from '@ibid/sdk/react';",
  },
};
