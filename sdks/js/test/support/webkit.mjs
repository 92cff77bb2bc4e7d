// Drives webkit-browser.mjs in the chroot of Debian 13, through the part of Puppeteer's API that the tests use.
import { spawn } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { until } from './project/scenario.mjs';
import { sources } from './project.mjs';

/** WebKitGTK reads names and certificate authorities only from the system's files. The mounts are private to the browser. */
const START = `mount --bind "$HOME/hosts" /etc/hosts
  [ -z "$CA" ] || mount --bind "$CA" /etc/ssl/certs/ca-certificates.crt
  exec gjs -m "$@"`;

export class WebKitBrowser {
  #child;
  #pages = [];
  #calls = new Map();
  #nextID = 0;
  #failure;

  constructor(home, { ca, hasStorageAPI, isPrivate }) {
    writeFileSync(join(home, 'hosts'), '127.0.0.1 localhost insecure.test\n');
    const options = JSON.stringify({ profile: join(home, 'profile'), hasStorageAPI, isPrivate });
    const command = ['sh', '-ec', START, 'sh', join(import.meta.dirname, 'webkit-browser.mjs'), options];
    const { PATH, IBID_CHROOT, IBID_SWIFT_ROOT } = process.env;
    const withoutDesktop = {
      NO_AT_BRIDGE: '1',
      GSETTINGS_BACKEND: 'memory',
      DBUS_SESSION_BUS_ADDRESS: 'disabled:',
      DBUS_SYSTEM_BUS_ADDRESS: 'disabled:',
    };
    this.#child = spawn(join(sources, '../../dev/targets/chroot.sh'), ['run', 'webkit', ...command], {
      env: {
        PATH,
        IBID_CHROOT,
        IBID_SWIFT_ROOT,
        HOME: home,
        TMPDIR: home,
        CA: ca,
        LC_ALL: 'C.UTF-8',
        ...withoutDesktop,
      },
      stdio: ['pipe', 'pipe', 'inherit'],
      detached: true,
    });
    createInterface(this.#child.stdout).on('line', (line) => this.#receive(line));
    this.#child.stdin.on('error', (error) => this.#fail(error));
    this.#child.on('exit', (code, signal) => this.#fail(new Error(`WebKit has ended with ${signal ?? code}`)));
  }

  process() {
    return this.#child;
  }

  newPage() {
    const tab = this.#pages.length;
    this.#pages.push(new Page((command, ...args) => this.#call({ id: this.#nextID++, tab, command, args })));
    return this.#pages[tab];
  }

  #call(request) {
    return new Promise((resolve, reject) => {
      if (this.#failure) throw this.#failure;
      this.#calls.set(request.id, { resolve, reject });
      this.#child.stdin.write(`${JSON.stringify(request)}\n`);
    });
  }

  #receive(line) {
    const { id, value, error, tab, logLine } = JSON.parse(line);
    if (id === undefined) return this.#pages[tab].emit('console', { text: () => logLine });
    if (error === undefined) this.#calls.get(id).resolve(value);
    else this.#calls.get(id).reject(new Error(error));
    this.#calls.delete(id);
  }

  #fail(error) {
    this.#failure = error;
    for (const { reject } of this.#calls.values()) reject(error);
  }
}

class Page extends EventEmitter {
  #send;
  #limitMs;
  #isClosed = false;

  constructor(send) {
    super();
    this.#send = send;
  }

  setDefaultTimeout(limitMs) {
    this.#limitMs = limitMs;
  }

  #call(command, ...args) {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(reject, this.#limitMs, new Error(`WebKit does not respond to ${command}`));
      this.#send(command, ...args)
        .finally(() => clearTimeout(timer))
        .then(resolve, reject);
    });
  }

  async #navigate(...call) {
    await this.#call('navigate', ...call);
    // WebKit may report a load as finished before the page's modules have run.
    await until(() => this.evaluate("document.readyState === 'complete'"));
  }

  goto = (url) => this.#navigate('load_uri', url);
  reload = () => this.#navigate('reload');
  evaluate = (expression) => this.#call('evaluate', `return ${expression}`);
  isClosed = () => this.#isClosed;

  close() {
    this.#isClosed = true;
    return this.#call('close');
  }
}
