// The scenarios that every host of the calls must pass, on the real Wasm. engine/calls/README.md explains their steps.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { temporaryFolder, until } from './support/harness.mjs';

const root = join(import.meta.dirname, '../../..');
const compiled = join(root, 'hosts/wasm/target/wasm');
const scenarios = JSON.parse(
  readFileSync(join(root, 'engine/calls/src/test/resources/call-scenarios.json'), 'utf8'),
  (_, value) => value?.$repeat?.map((part, i, all) => (i % 2 ? '' : part.repeat(all[i + 1]))).join('') ?? value,
);
const wasm = new Uint8Array(readFileSync(join(compiled, 'ibid.wasm')));

const outfile = join(temporaryFolder(), 'raw-engine.mjs');
await build({
  entryPoints: [join(import.meta.dirname, 'support/raw-engine.ts')],
  outfile,
  bundle: true,
  format: 'esm',
  platform: 'node',
  define: { PACKAGE_VERSION: '"test"' },
  alias: { 'ibid-wasm-runtime': join(compiled, 'runtime.js') },
});
const { open, encode, decode } = await import(pathToFileURL(outfile));

// An engine expects to end with its worker, so its ports would keep this process alive.
after(() => setTimeout(() => process.exit(), 100).unref());

const isObject = (value) => typeof value === 'object' && value !== null && !Array.isArray(value);
const mapFields = (object, change) =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, change(value, name)]));

function rowsOf(bytes) {
  const rows = [];
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let at = 0; at < bytes.length; at += 4 + view.getUint32(at)) {
    rows.push(readable(decode(bytes.subarray(at + 4, at + 4 + view.getUint32(at)))));
  }
  return rows;
}

/** Decodes rows and ids, and shows other bytes as `{ $text }`. */
function readable(value, field) {
  if (value instanceof Uint8Array) {
    if (field === 'rows') return rowsOf(value);
    return field === 'ids' ? decode(value) : { $text: Buffer.from(value).toString() };
  }
  return isObject(value) ? mapFields(value, readable) : value;
}

function matches(value, pattern) {
  if (pattern === '*') return value !== undefined;
  if (Array.isArray(pattern))
    return value?.length === pattern.length && pattern.every((part, i) => matches(value[i], part));
  if (!isObject(pattern)) return value === pattern;
  if (pattern.$contains) return typeof value === 'string' && pattern.$contains.every((part) => value.includes(part));
  return isObject(value) && Object.entries(pattern).every(([name, part]) => matches(value[name], part));
}

class Run {
  #calls = [];
  #labelled = new Map();

  constructor(options) {
    this.options = { callsVersion: 1, databaseID: 'shop', directory: temporaryFolder(), connect: {}, ...options };
  }

  async open() {
    this.engine = await open(wasm, this.options);
    this.engine.onAnswer = (_, { id, kind, body }) => {
      const value = readable(decode(body));
      if (kind === 'event') this.#calls[id].events.push(value);
      else this.#calls[id].end = { [kind]: value };
    };
  }

  /** Replaces references to earlier calls, and turns `$text` into bytes. */
  #resolved(value) {
    if (typeof value === 'string' && value.startsWith('$')) {
      const [label, ...path] = value.slice(1).split('.');
      const call = this.#labelled.get(label);
      return path.length === 0 ? call.id : path.reduce((found, name) => found[name], call.end);
    }
    if (!isObject(value)) return value;
    if ('$text' in value) return new TextEncoder().encode(value.$text);
    return mapFields(value, (field) => this.#resolved(field));
  }

  async perform(step) {
    if (step.call) {
      const call = { client: step.client ?? 'a', id: this.#calls.length, events: [] };
      this.#calls.push(call);
      this.#labelled.set(step.as, call);
      this.engine.call(call.client, call.id, step.call, encode(this.#resolved(step.with ?? {})));
      await expect(call, step);
    } else if (step.await) {
      await expect(this.#labelled.get(step.await), step);
    } else if (step.pending) {
      assert.equal(this.#labelled.get(step.pending).end, undefined);
    } else if (step.cancel) {
      const { client, id } = this.#labelled.get(step.cancel);
      this.engine.cancel(client, id);
    } else if (step.disconnect) {
      this.engine.disconnect(step.disconnect);
    } else {
      assert.ok(step.reopen, `an unknown step: ${JSON.stringify(step)}`);
      await this.engine.close();
      await this.open();
    }
  }
}

async function expect(call, step) {
  const outcome = () => `${JSON.stringify(step)} got ${JSON.stringify(call.end)}`;
  if ('event' in step) {
    do {
      await until(() => call.end || call.events.length > 0);
      assert.ok(call.events.length > 0, outcome());
    } while (!matches(call.events.shift(), step.event));
  } else if ('reply' in step || 'error' in step) {
    await until(() => call.end);
    const error = { code: step.error, message: { $contains: [step.message ?? ''] } };
    assert.ok(matches(call.end, 'reply' in step ? { reply: step.reply } : { error }), outcome());
  }
}

async function play({ options, steps }) {
  const run = new Run(options);
  await run.open();
  try {
    for (const step of steps) await run.perform(step);
  } finally {
    await run.engine.close();
  }
}

for (const scenario of scenarios.filter(({ host }) => host !== 'native')) {
  test(scenario.name, () => play(scenario));
}

test('another version of the calls is rejected with both versions', () =>
  assert.rejects(new Run({ callsVersion: 99 }).open(), /version 99 .* version 1/));
