import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { project, sources } from './support/project.mjs';
import { runIbid } from './support/server.mjs';

const SCHEMA = join(sources, '../../cli/src/test/resources/io/ibid/cli/types/shapes.dql');

function run(program, ...args) {
  const { status, stdout, stderr } = spawnSync(program, args, { cwd: project(), encoding: 'utf8', timeout: 300_000 });
  assert.equal(status, 0, stdout + stderr);
}

test('the types of `ibid types` compile, and describe what the SDK writes and reads', async () => {
  await runIbid(['types', SCHEMA, '--typescript', '--out', join(project(), 'schema.ts')]);
  const strict = ['--strict', '--exactOptionalPropertyTypes', '--module', 'nodenext', '--lib', 'es2022'];
  const nodeTypes = ['--types', 'node', '--typeRoots', join(sources, 'node_modules/@types'), '--skipLibCheck'];
  run(join(sources, 'node_modules/.bin/tsc'), ...strict, ...nodeTypes, 'typed-app.ts');
  run(process.execPath, 'typed-app.js', SCHEMA);
});
