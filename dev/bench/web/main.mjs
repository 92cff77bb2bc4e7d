// Measures in one Chromium. WebBenchmark writes plan.json, and reads lines of the form `figure,system,documents,value`.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { brotliCompressSync } from 'node:zlib';
import { launchChromium } from './chromium.mjs';
import { BATCH_SIZE, startSite } from './site.mjs';

const FIRST_RESULT_ROWS = 20;

/** Runs in the page. The longest pause between two ticks of a timer is an upper bound of the longest task. */
async function firstSync(system, source) {
  let tickMs = performance.now();
  let pauseMs = 0;
  const tick = () => {
    pauseMs = Math.max(pauseMs, performance.now() - tickMs);
    tickMs = performance.now();
  };
  setInterval(tick, 5);
  const database = await (await import(`/pages/${system}.js`)).open(source);
  const startMs = performance.now();
  await database.sync();
  tick();
  return { syncMs: tickMs - startMs, pauseMs };
}

/** Runs in the page, whose clock starts with the reload. */
async function firstResult(system, source, rows) {
  const database = await (await import(`/pages/${system}.js`)).open(source);
  const ids = await database.first(rows);
  return { reloadMs: performance.now(), rows: ids.length, documents: await database.count() };
}

/** Of the largest renderer, which holds the page and its worker. */
async function residentMb(browser) {
  const { processInfo } = await (await browser.target().createCDPSession()).send('SystemInfo.getProcessInfo');
  const ids = processInfo.filter(({ type }) => type === 'renderer').map(({ id }) => id);
  const kibibytes = execFileSync('ps', ['-o', 'rss=', '-p', ids.join()], { encoding: 'utf8' });
  return (Math.max(...kibibytes.split('\n').map(Number)) * 1024) / 1e6;
}

/** Each call has a site of its own, and so a new process with an empty cache and empty storage. */
async function measure(browser, port, system, source) {
  const page = await browser.newPage();
  page.on('pageerror', (error) => console.error(`${system}: ${error.message}`));
  await page.goto(`http://${crypto.randomUUID()}.localhost:${port}/`);
  const { syncMs, pauseMs } = await page.evaluate(firstSync, system, source);
  const memoryMb = await residentMb(browser);
  await page.reload();
  const { reloadMs, ...found } = await page.evaluate(firstResult, system, source, FIRST_RESULT_ROWS);
  assert.deepEqual(found, { rows: FIRST_RESULT_ROWS, documents: source.documents }, `${system} has lost documents`);
  await page.close();
  for (const [figure, value] of Object.entries({ syncMs, pauseMs, memoryMb, reloadMs })) {
    console.log([figure, system, source.documents, value].join());
  }
}

const { rounds, small, large, orders } = JSON.parse(readFileSync('plan.json', 'utf8'));
const { port, installed, downloads } = await startSite(orders);
const browser = await launchChromium();
try {
  for (let round = 1; round <= rounds; round++) {
    console.error(`  round ${round} of ${rounds} in ${await browser.version()}`);
    await measure(browser, port, 'ibid', large);
    for (const system of ['ibid', ...installed]) {
      await measure(browser, port, system, { ...small, batchSize: BATCH_SIZE });
    }
  }
} finally {
  await browser.close();
}
const bytes = [...downloads].reduce((sum, file) => sum + brotliCompressSync(readFileSync(file)).length, 0);
process.stdout.write(`downloadMb,ibid,0,${bytes / 1e6}\n`, () => process.exit());
