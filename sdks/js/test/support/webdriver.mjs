// Drives a browser through W3C WebDriver, with a part of Puppeteer's API, because Puppeteer cannot drive Safari.
// WebDriver runs one command at a time, and does not report what a page writes to its console.
import { spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:net';
import { until } from './project/scenario.mjs';
import { findProgram } from './project.mjs';

/** Longer than `until` waits, and shorter than `fetch` waits for a response. */
const TIMEOUT_MS = 240_000;

async function freePort() {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return port;
}

export class WebDriverBrowser {
  #driver;
  #url;
  #session;
  #firstWindow;
  #lastCommand = Promise.resolve();

  /** Starts the driver `program`, and a session with these capabilities. */
  static async launch(program, capabilities) {
    const browser = new WebDriverBrowser(program, await freePort());
    try {
      await browser.#openSession(capabilities);
      return browser;
    } catch (error) {
      await browser.close();
      throw error;
    }
  }

  constructor(program, port) {
    const args = program === 'safaridriver' ? ['--port', String(port)] : [`--port=${port}`];
    this.#driver = spawn(findProgram(program), args, { stdio: ['ignore', 'ignore', 'inherit'] });
    this.#url = `http://localhost:${port}`;
  }

  async #openSession(capabilities) {
    await until(() =>
      this.#request('GET', '/status').catch((error) => {
        if (this.#driver.exitCode !== null || error.cause?.code !== 'ECONNREFUSED') throw error;
      }),
    );
    const { sessionId } = await this.#request('POST', '/session', { capabilities: { alwaysMatch: capabilities } });
    this.#session = `/session/${sessionId}`;
    await this.#request('POST', `${this.#session}/timeouts`, { script: TIMEOUT_MS, pageLoad: TIMEOUT_MS });
    // This window stays open, because a session ends with its last window.
    this.#firstWindow = await this.#request('GET', `${this.#session}/window`);
  }

  async newPage() {
    const { handle } = await this.#inWindow(this.#firstWindow, 'POST', '/window/new', { type: 'window' });
    return new Page((...request) => this.#inWindow(handle, ...request));
  }

  /** Safari is no child of its driver, and accepts no further session until this one is deleted. */
  async close() {
    try {
      if (this.#session) await this.#request('DELETE', this.#session);
    } finally {
      if (this.#driver.kill()) await once(this.#driver, 'exit');
    }
  }

  #inWindow(handle, method, path, body) {
    this.#lastCommand = Promise.allSettled([this.#lastCommand]).then(async () => {
      await this.#request('POST', `${this.#session}/window`, { handle });
      return this.#request(method, this.#session + path, body);
    });
    return this.#lastCommand;
  }

  async #request(method, path, body) {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(this.#url + path, { method, headers, body: JSON.stringify(body) });
    const { value } = await response.json();
    if (!response.ok) throw new Error(`WebDriver rejected ${method} ${path}: ${value.error}: ${value.message}`);
    return value;
  }
}

class Page extends EventEmitter {
  #send;

  constructor(send) {
    super();
    this.#send = send;
  }

  async #navigate(path, body) {
    await this.#send('POST', path, body);
    // WebKit may report a load as finished before the page's modules have run.
    await until(() => this.evaluate("document.readyState === 'complete'"));
  }

  goto = (url) => this.#navigate('/url', { url });
  reload = () => this.#navigate('/refresh', {});
  evaluate = (expression) => this.#send('POST', '/execute/sync', { script: `return ${expression}`, args: [] });
  close = () => this.#send('DELETE', '/window');
}
