// A real `ibid serve` for tests, with a webhook for logins, and a proxy that can break the link:
//
//   const server = await startServer(t, { tls: true });
//   const runtime = await launch(t, 'chromium', { ca: server.ca });
//   … new DittoConfig('demo', { mode: 'server', url: server.url }), and login('dev', DEVELOPMENT_PROVIDER) or login('ann', 'staff')
//
// IBID_JAVA and IBID_CLASSPATH name the JVM and the classes of the command line.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import net from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { buffer, json } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { sources, temporaryFolder } from './project.mjs';

const KEY = 'the-operator-key-of-the-tests';

/** Listens on a free port until the test ends, and returns the port. */
export async function listen(t, server) {
  const sockets = new Set();
  server.on('connection', (socket) => sockets.add(socket.on('close', () => sockets.delete(socket))));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    for (const socket of sockets) {
      socket.destroy();
    }
  });
  return server.address().port;
}

/** A token is `USER` or `USER:SECONDS`. The user may read and write the `notes` whose `_id.owner` it is. `stranger` is rejected. */
async function decideLogin(request, response, permissions) {
  const [userID, seconds = 3600] = (await json(request)).token.split(':');
  const rules = { everything: false, queriesByCollection: { notes: [`_id.owner == '${userID}'`] } };
  const grant = {
    userID,
    expirationSeconds: Number(seconds),
    permissions: permissions ?? { read: rules, write: rules },
  };
  response.end(JSON.stringify({ authenticated: userID !== 'stranger', clientInfo: { hello: userID }, ...grant }));
}

function spawnIbid(args) {
  const { IBID_JAVA: java, IBID_CLASSPATH: classes, PATH } = process.env;
  if (!java || !classes) {
    throw new Error('Set IBID_JAVA to a java program, and IBID_CLASSPATH to the classes of the command line');
  }
  const jvm = [
    '-XX:TieredStopAtLevel=1',
    '-XX:+UseSerialGC',
    '-Xmx1g',
    '--enable-native-access=ALL-UNNAMED',
    `-Dibid.home=${join(sources, '../..')}`,
    '-cp',
    classes,
  ];
  const child = spawn(java, [...jvm, 'io.ibid.cli.Main', ...args], { env: { PATH } });
  child.stderr.pipe(process.stderr);
  process.on('exit', () => child.kill('SIGKILL'));
  return child;
}

/** Returns a PATH that has the command `ibid`. */
export function pathWithIbid() {
  const { IBID_JAVA: java, IBID_CLASSPATH: classes, PATH } = process.env;
  const folder = temporaryFolder();
  const script = `#!/bin/sh\nexec '${java}' -XX:TieredStopAtLevel=1 -cp '${classes}' io.ibid.cli.Main "$@"\n`;
  writeFileSync(join(folder, 'ibid'), script, { mode: 0o755 });
  return `${folder}:${PATH}`;
}

/** Runs a command that must succeed. */
export async function runIbid(args, input = '') {
  const child = spawnIbid(args);
  child.stdin.end(input);
  const [code] = await once(child, 'exit');
  if (code !== 0) {
    throw new Error(`ibid ${args[0]} has ended with ${code}`);
  }
}

/** Runs the command line until the test ends, and returns the HTTP port of its `ready` line. */
export async function startIbid(t, args) {
  const child = spawnIbid([...args, '--http', '127.0.0.1:0', '--api-key', KEY]);
  const exited = once(child, 'exit');
  t.after(() => child.kill('SIGKILL') && exited);
  for await (const line of createInterface(child.stdout)) {
    const port = /^ready .*https?=\S*:(\d+)/.exec(line)?.[1];
    if (port) {
      return Number(port);
    }
  }
  throw new Error(`ibid ${args[0]} has ended before it was ready`);
}

/** Options: `tls`; `database`, by default `demo`; further `args`; a `backup` to restore; the `permissions` of all users. */
export async function startServer(t, { tls = false, database = 'demo', args = [], backup, permissions } = {}) {
  const data = temporaryFolder();
  if (backup) {
    await runIbid(['restore', backup, '--data', data]);
  }
  const webhook = await listen(
    t,
    http.createServer((request, response) => decideLogin(request, response, permissions)),
  );
  const port = await startIbid(t, [
    ...['serve', '--data', data, '--database', database, '--peer', '127.0.0.1:0', '--dev-token', 'dev'],
    ...['--auth-webhook', `staff=http://127.0.0.1:${webhook}/login`, ...(tls ? ['--tls'] : []), ...args],
  ]);
  return new Server(port, tls ? join(data, 'ca.pem') : undefined);
}

export class Server {
  constructor(port, ca) {
    this.port = port;
    this.ca = ca;
    this.url = this.urlAt(port);
  }

  urlAt(port) {
    return `${this.ca ? 'https' : 'http'}://127.0.0.1:${port}`;
  }

  /** Runs a command of the command line against this server, with this standard input. */
  runCommand(command, input) {
    return runIbid([command, '--url', this.url, '--api-key', KEY], input);
  }

  /** Lets a restored server accept logins again. */
  releaseHold() {
    return runIbid(['hold', 'release', '--url', this.url, '--api-key', KEY]);
  }

  /** Calls the HTTP API as the operator, with POST if there is a body, and returns the bytes of the response. */
  async call(path, body) {
    const request = (this.ca ? https : http).request(this.url + path, {
      method: body ? 'POST' : 'GET',
      headers: { Authorization: `Bearer ${KEY}`, 'Content-Type': 'application/json' },
      ca: this.ca && readFileSync(this.ca),
    });
    const [response] = await once(request.end(JSON.stringify(body)), 'response');
    const bytes = await buffer(response);
    if (response.statusCode >= 300) {
      throw new Error(`${path} responded with ${response.statusCode}: ${bytes}`);
    }
    return bytes;
  }

  /** Returns the rows. */
  async execute(statement, args = {}) {
    return JSON.parse(await this.call('/api/v5/store/execute', { statement, args })).items;
  }

  /** Returns the path of the file. */
  async backUp() {
    const file = join(temporaryFolder(), 'backup');
    await runIbid(['backup', file, '--url', this.url, '--api-key', KEY]);
    return file;
  }

  /** Returns a new link to this server, with a `url` of its own. */
  async link(t) {
    const link = new Link(this.port);
    link.url = this.urlAt(
      await listen(
        t,
        net.createServer({ noDelay: true }, (socket) => link.accept(socket)),
      ),
    );
    return link;
  }
}

class Link {
  bytesPerSecond = Infinity;
  /** Each connection breaks after so many bytes in one direction. */
  breakAfterBytes = Infinity;
  breakAfterMs = Infinity;
  breaks = 0;
  connections = 0;
  bytes = 0;
  #isDown = false;
  #sockets = new Set();

  constructor(port) {
    this.port = port;
  }

  down() {
    this.#isDown = true;
    for (const socket of this.#sockets) {
      socket.destroy();
    }
  }

  up() {
    this.#isDown = false;
  }

  async accept(near) {
    if (!this.#isDown) {
      const far = net.connect({ port: this.port, host: '127.0.0.1', noDelay: true });
      this.#sockets.add(near);
      this.connections++;
      if (this.breakAfterMs < Infinity) {
        setTimeout(() => near.destroy(), this.breakAfterMs).unref();
      }
      await Promise.race([this.#copy(near, far), this.#copy(far, near)].map((copy) => Promise.allSettled([copy])));
      this.#sockets.delete(near);
      far.destroy();
    }
    near.destroy();
  }

  async #copy(from, to) {
    let copied = 0;
    for await (const chunk of from) {
      const step = Math.min(chunk.length, Math.ceil(this.bytesPerSecond / 10));
      for (let at = 0; at < chunk.length && !to.destroyed; at += step) {
        const piece = chunk.subarray(at, at + step);
        copied += piece.length;
        this.bytes += piece.length;
        if (copied > this.breakAfterBytes) {
          this.breaks++;
          return;
        }
        if (this.bytesPerSecond < Infinity) {
          await delay((1000 * piece.length) / this.bytesPerSecond);
        }
        await new Promise((resolve) => to.write(piece, resolve));
      }
    }
  }
}
