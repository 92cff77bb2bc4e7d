import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { conceptSnippets } from './support/concepts.mjs';
import { project, sources } from './support/project.mjs';

const HEAD = `import { Ditto, DittoConfig, DittoEncryptionKey } from '@ibid/sdk';
declare const ditto: Ditto;
declare const key: Uint8Array;
declare const sharedKey: string;
declare function currentToken(): Promise<string>;
`;

test("the snippets of the guide's concept pages pass the type checker", () => {
  writeFileSync(join(project(), 'concepts.ts'), HEAD + conceptSnippets().join(''));
  const options = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext', '--lib', 'es2022,dom'];
  const tsc = spawnSync(join(sources, 'node_modules/.bin/tsc'), [...options, 'concepts.ts'], { cwd: project() });
  assert.equal(tsc.status, 0, `${tsc.stdout}${tsc.stderr}`);
});
