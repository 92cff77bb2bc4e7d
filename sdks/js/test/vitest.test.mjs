import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { project, sources } from './support/project.mjs';
import { runTool } from './support/react-project.mjs';
import { pathWithIbid } from './support/server.mjs';

test('@ibid/sdk/vitest gives temporary databases, pairs and fleets', () => {
  symlinkSync(join(sources, 'node_modules/vitest'), join(project(), 'node_modules/vitest'));
  const vitest = ['vitest', 'run', '--testTimeout=300000', '--hookTimeout=300000', 'pair.spec.mjs', 'fleet.spec.mjs'];
  runTool(project(), vitest, { PATH: pathWithIbid() });
});
