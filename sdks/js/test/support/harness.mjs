// Runs functions against the packed package, in Node, Chromium, Firefox or WebKit, or through safaridriver or chromedriver:
//
//   const runtime = await launch(t, 'chromium');
//   const tab = await runtime.tab();
//   const version = await tab.run(async (sdk, argument) => sdk.Ditto.VERSION, argument);
//
// A function travels as its source, so it sees no variable of the test. Its argument and result travel as JSON. It keeps state in
// `globalThis`, where it also finds `until`. In Node a tab is a process. Run `npm run build` first.
import { execFileSync, fork } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { until } from './project/scenario.mjs';
import { findProgram, isNative, project, serve, temporaryFolder } from './project.mjs';
import { WebDriverBrowser } from './webdriver.mjs';
import { WebKitBrowser } from './webkit.mjs';

export { until } from './project/scenario.mjs';
export { isNative, project, serve, temporaryFolder } from './project.mjs';

/** The runtimes of this run, from IBID_RUNTIMES. */
export const allRuntimes = (process.env.IBID_RUNTIMES ?? 'node,chromium').split(',');
export const allBrowsers = allRuntimes.filter((name) => name !== 'node');

/** The runtimes that store a database. WebKitGTK has no usable OPFS, so each of its tabs has a database of its own in memory. */
export const runtimes = allRuntimes.filter((name) => name !== 'webkit');
export const browsers = runtimes.filter((name) => name !== 'node');

/** The options of a test whose subject the native library lacks, such as a worker thread. */
export const onlyWasm = (subject) => ({ skip: isNative && `only the Wasm has ${subject}` });

const LIMIT_MS = 600_000;

/**
 * Starts a runtime with a new profile, or for Node a new working directory, and ends it with the test `t`.
 * Options: `ca`, a PEM file to trust; `args`, for the program; `root` and `headers`, for the server of the pages; for Node,
 * `host`, which is `wasm` or `native`, and another `program` that starts it; for WebKit, `hasStorageAPI` and `isPrivate`.
 */
export async function launch(t, name, options = {}) {
  const runtime =
    name === 'node' ? new NodeRuntime(options) : new BrowserRuntime(name, await serve(t, options), options);
  t.after(() => runtime.kill());
  return runtime;
}

function resultOf(json) {
  const { value, error } = JSON.parse(json);
  if (error) {
    throw Object.assign(new Error(), error);
  }
  return value;
}

async function kill(child, pid = child.pid) {
  if (child.exitCode === null && child.signalCode === null) {
    process.kill(pid, 'SIGKILL');
    await once(child, 'exit');
  }
}

class NodeRuntime {
  name = 'node';
  /** Only so that a test can start its server in one way for all runtimes. */
  origin = 'http://localhost';
  directory = temporaryFolder();
  #tabs = [];

  constructor(options) {
    this.options = options;
  }

  async tab({ host = this.options.host } = {}) {
    const { ca, program, args = [] } = this.options;
    const env = { ...process.env, ...(ca && { NODE_EXTRA_CA_CERTS: ca }) };
    const options = { cwd: this.directory, env, execPath: program, execArgv: args, silent: true };
    this.#tabs.push(new NodeTab(() => fork(join(project(host), 'node-tab.mjs'), options)));
    return this.#tabs.at(-1);
  }

  async kill() {
    await Promise.all(this.#tabs.splice(0).map((tab) => tab.close()));
  }
}

class Tab {
  /** What the tab has written to its console. */
  log = [];

  record(line) {
    this.log.push(line);
    console.error(line);
  }
}

class NodeTab extends Tab {
  #fork;
  #replies = [];
  #exited;

  constructor(forkProcess) {
    super();
    this.#fork = forkProcess;
    this.#start();
  }

  #start() {
    this.process = this.#fork();
    this.process.on('message', ({ id, json }) => this.#replies[id](json));
    this.process.stdout.on('data', (data) => this.record(String(data).trimEnd()));
    this.process.stderr.on('data', (data) => this.record(String(data).trimEnd()));
    this.#exited = once(this.process, 'exit').then(([code, signal]) =>
      JSON.stringify({ error: { message: `The process has ended with ${signal ?? code}` } }),
    );
  }

  async run(scenario, argument) {
    const reply = new Promise((resolve, reject) => {
      const id = this.#replies.push(resolve) - 1;
      this.process.send({ id, source: String(scenario), argument }, (error) => error && reject(error));
    });
    return resultOf(await Promise.race([reply, this.#exited]));
  }

  async reload() {
    await this.close();
    this.#start();
  }

  close() {
    return kill(this.process);
  }
}

class BrowserRuntime {
  directory = temporaryFolder();
  /** Puppeteer's, a `WebKitBrowser` or a `WebDriverBrowser`, from the first tab on. */
  browser;
  #launching;

  constructor(name, origin, options) {
    this.name = name;
    this.origin = origin;
    this.options = options;
  }

  async tab(url = '/') {
    this.#launching ??= this.#launch();
    this.browser = await this.#launching;
    const tab = new BrowserTab(await this.browser.newPage());
    await tab.page.goto(new URL(url, this.origin).href);
    return tab;
  }

  /** Kills all processes of the browser. The next tab starts it again, with the same profile. WebDriver can only close it. */
  async kill() {
    const browser = await this.#launching;
    this.#launching = undefined;
    if (browser instanceof WebDriverBrowser) return browser.close();
    const child = browser?.process();
    if (child) {
      await kill(child, -child.pid);
      // Puppeteer removes its preferences from Firefox's profile after the exit, which would race with the next launch.
      const preferences = ['user.js', 'prefs.js.puppeteer'].map((name) => join(this.directory, 'profile', name));
      await until(() => !preferences.some(existsSync));
    }
  }

  async #launch() {
    if (this.name === 'webkit') return new WebKitBrowser(this.directory, this.options);
    if (this.name === 'safaridriver') return WebDriverBrowser.launch(this.name, { browserName: 'safari' });
    const { default: puppeteer } = await import('puppeteer-core');
    const isFirefox = this.name === 'firefox';
    const profile = join(this.directory, 'profile');
    mkdirSync(profile, { recursive: true });
    if (this.options.ca) {
      trust(this.options.ca, isFirefox ? profile : join(this.directory, '.pki/nssdb'));
    }
    const chromiumArgs = [
      '--disable-gpu',
      '--disable-quic',
      '--disable-background-networking',
      '--disable-component-update',
      // Pages of insecure.test are the local server's, in an insecure context. No other name resolves.
      '--host-resolver-rules=MAP insecure.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.0.0.1',
      ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
    ];
    if (this.name === 'chromedriver') {
      const args = [...chromiumArgs, '--headless', `--user-data-dir=${profile}`];
      return WebDriverBrowser.launch(this.name, { 'goog:chromeOptions': { binary: findProgram('chromium'), args } });
    }
    return puppeteer.launch({
      browser: isFirefox ? 'firefox' : 'chrome',
      executablePath: isFirefox ? findProgram('firefox-esr', 'firefox') : findProgram('chromium'),
      args: [...(isFirefox ? [] : chromiumArgs), ...(this.options.args ?? [])],
      extraPrefsFirefox: { 'network.dns.forceResolve': '127.0.0.1', ...this.options.prefs },
      userDataDir: profile,
      env: { ...process.env, HOME: this.directory, TMPDIR: this.directory },
      timeout: LIMIT_MS,
      protocolTimeout: LIMIT_MS,
    });
  }
}

function trust(ca, database) {
  mkdirSync(database, { recursive: true });
  execFileSync('certutil', ['-A', '-d', `sql:${database}`, '-n', 'test', '-t', 'C,,', '-i', ca]);
}

class BrowserTab extends Tab {
  /** `page` is Puppeteer's, or for WebKit and WebDriver has a part of its API. */
  constructor(page) {
    super();
    this.page = page;
    page.setDefaultTimeout?.(LIMIT_MS);
    page.on('console', (message) => this.record(message.text()));
    page.on('pageerror', (error) => this.record(`Uncaught ${error?.message}`));
  }

  async run(scenario, argument) {
    return resultOf(await this.page.evaluate(`runScenario(${scenario}, ${JSON.stringify(argument)})`));
  }

  async reload() {
    await this.page.reload();
  }

  close() {
    return this.page.close();
  }
}
