// Searches in Chromium as a user types. TypingBenchmark writes plan.json, and reads one line of JSON per keystroke.
import { once } from 'node:events';
import express from 'express';
import { launchChromium } from './chromium.mjs';

const site = express()
  .get('/', (_request, response) => response.send('<!doctype html>'))
  .use('/sdk', express.static('node_modules/@ibid/sdk/dist'))
  .use(express.static('.'))
  .listen(0, '127.0.0.1');
await once(site, 'listening');
const browser = await launchChromium();
try {
  const page = await browser.newPage();
  await page.goto(`http://localhost:${site.address().port}/`);
  const keystrokes = await page.evaluate(async () => (await import('/pages/typing.js')).measure());
  for (const keystroke of keystrokes) console.log(JSON.stringify(keystroke));
} finally {
  await browser.close();
  site.close();
}
