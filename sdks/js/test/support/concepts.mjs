// The snippets in the guide's tabs for JavaScript.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sources } from './project.mjs';

const GUIDE = join(sources, '../../docs/guide');

/** Returns the snippets of all pages, each in a block of its own. `runners.test.mjs` runs the page on testing. */
export function conceptSnippets() {
  const snippets = readdirSync(GUIDE)
    .filter((page) => page.endsWith('.md') && page !== 'testing.md')
    .sort()
    .flatMap((page) => [...readFileSync(join(GUIDE, page), 'utf8').matchAll(/<\/summary>\n\n```js\n(.*?)```/gs)])
    .map(([, code]) => `{\n${code}}\n`);
  assert.notEqual(snippets.length, 0);
  return snippets;
}
