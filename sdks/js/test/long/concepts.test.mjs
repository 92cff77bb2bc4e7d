import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { conceptSnippets } from '../support/concepts.mjs';
import { project } from '../support/project.mjs';
import { startServer } from '../support/server.mjs';

test("the snippets of the guide's concept pages run in Node", async (t) => {
  const server = await startServer(t);
  const snippets = conceptSnippets().filter((code) => !code.includes('Ditto.open'));
  const program = `import { Authenticator, Ditto, DittoConfig } from '@ibid/sdk';
    const ditto = await Ditto.open(new DittoConfig('demo', { mode: 'server', url: '${server.url}' }));
    const currentToken = async () => 'dev';
    ${snippets.join('').replaceAll("'staff'", 'Authenticator.DEVELOPMENT_PROVIDER')}
    await ditto.close();`;
  writeFileSync(join(project(), 'concepts.mjs'), program);
  const options = { cwd: project(), timeout: 300_000 };
  const { stdout } = await promisify(execFile)(process.execPath, ['concepts.mjs'], options);
  assert.match(stdout, /6 bytes.*The server has the order/s);
  assert.deepEqual(await server.execute('SELECT title FROM archive'), [{ title: 'buy oat milk' }]);
});
