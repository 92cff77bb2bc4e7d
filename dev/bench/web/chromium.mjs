import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import puppeteer from 'puppeteer-core';

const LIMIT_MS = 900_000;

function findChromium() {
  const path = ['chromium', 'chromium-browser', 'google-chrome']
    .flatMap((name) => process.env.PATH.split(delimiter).map((folder) => join(folder, name)))
    .find(existsSync);
  assert(path, 'this benchmark needs chromium or google-chrome on the PATH');
  return path;
}

/** Starts a headless browser whose storage is on the disk that is measured. */
export function launchChromium() {
  return puppeteer.launch({
    executablePath: findChromium(),
    userDataDir: 'profile',
    protocolTimeout: LIMIT_MS,
    args: [
      '--disable-gpu',
      '--disable-quic',
      '--disable-component-update',
      ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
    ],
  });
}
