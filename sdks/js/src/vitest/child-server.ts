import type { ChildProcessWithoutNullStreams } from 'node:child_process';

const ALL_RIGHTS = { read: { everything: true }, write: { everything: true } };

/**
 * `ibid serve` on loopback. It stops when its input ends, so it never outlives the test's process.
 * @internal
 */
export class ChildServer {
  /** The development token and the API key. */
  readonly #secret = crypto.randomUUID();
  readonly #folder: string;
  readonly #process: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<unknown>;
  #log = '';
  /** Resolves when the server is ready. */
  readonly port: Promise<number>;

  constructor(databaseID: string, schema: string | undefined, permissions: string | object = ALL_RIGHTS) {
    const { mkdtempSync, writeFileSync } = process.getBuiltinModule('node:fs');
    const { join } = process.getBuiltinModule('node:path');
    const cwd = mkdtempSync(join(process.getBuiltinModule('node:os').tmpdir(), 'ibid-test-'));
    this.#folder = cwd;
    writeFileSync(join(cwd, 'secret'), this.#secret);
    writeFileSync(join(cwd, 'rules.json'), typeof permissions === 'string' ? permissions : JSON.stringify(permissions));
    const args = ['serve', '--data=data', `--database=${databaseID}`, '--stop-with-stdin'];
    args.push('--http=127.0.0.1:0', '--peer=127.0.0.1:0', '--drain-timeout=0');
    args.push('--dev-token-file=secret', '--api-key-file=secret', '--dev-permissions=rules.json');
    if (schema) {
      writeFileSync(join(cwd, 'schema.dql'), schema);
      args.push('--schema=schema.dql');
    }
    // The variables of a developer's own server could point this one at real data.
    const env = Object.fromEntries(
      Object.entries(process.env).filter(([name]) => !/^IBID_(?!JAVA_OPTIONS)/.test(name)),
    );
    const { spawn } = process.getBuiltinModule('node:child_process');
    this.#process =
      process.platform === 'win32'
        ? spawn('cmd', ['/c', 'ibid', ...args], { cwd, env })
        : spawn('ibid', args, { cwd, env });
    this.#closed = new Promise((resolve) => this.#process.on('close', resolve));
    this.port = new Promise((resolve, reject) => {
      const onOutput = (text: string) => {
        this.#log += text;
        const port = /^ready http=\S*:(\d+) /m.exec(this.#log)?.[1];
        if (port) resolve(Number(port));
      };
      this.#process.stdout.setEncoding('utf8').on('data', onOutput);
      this.#process.stderr.setEncoding('utf8').on('data', onOutput);
      this.#process.on('error', (cause) => reject(new Error('Cannot start a server. Put ibid on the PATH', { cause })));
      this.#process.on('close', () => reject(new Error(`The server has not started: ${this.#log}`)));
    });
  }

  tokenOf(user: string | object): string {
    return `${this.#secret}:${typeof user === 'string' ? user : JSON.stringify(user)}`;
  }

  /** Avoids `fetch`, which a test's environment may have replaced. */
  async execute(statement: string, args?: object): Promise<Record<string, unknown>[]> {
    const url = `http://127.0.0.1:${await this.port}/api/v5/store/execute`;
    const headers = { authorization: `Bearer ${this.#secret}`, 'content-type': 'application/json' };
    const request = process.getBuiltinModule('node:http').request(url, { method: 'POST', headers });
    request.end(JSON.stringify({ statement, args }));
    const [response] = await process.getBuiltinModule('node:events').once(request, 'response');
    const body = await process.getBuiltinModule('node:stream/consumers').text(response);
    if (response.statusCode !== 200) {
      throw new Error(`The server has refused ${statement}: ${body}`);
    }
    return JSON.parse(body).items;
  }

  async close(): Promise<void> {
    this.#process.stdin.destroy();
    await this.#closed;
    process.getBuiltinModule('node:fs').rmSync(this.#folder, { recursive: true, force: true });
  }
}
