import type { AddressInfo, Server, Socket } from 'node:net';

/**
 * A device's way to its server, for sync and logins alike: a TCP proxy on loopback.
 * @internal
 */
export class CuttableProxy {
  readonly #listener: Server;
  readonly #sockets = new Set<Socket>();
  #isCut = false;
  /** Resolves when the proxy listens. */
  readonly url: Promise<string>;

  constructor(serverPort: number) {
    const { connect, createServer } = process.getBuiltinModule('node:net');
    this.#listener = createServer({ noDelay: true }, (device) => {
      if (this.#isCut) {
        device.destroy();
        return;
      }
      const server = connect({ host: '127.0.0.1', port: serverPort, noDelay: true });
      this.#forward(device, server);
      this.#forward(server, device);
    });
    this.url = process
      .getBuiltinModule('node:events')
      .once(this.#listener.listen(0, '127.0.0.1'), 'listening')
      .then(() => `http://127.0.0.1:${(this.#listener.address() as AddressInfo).port}`);
  }

  get isCut(): boolean {
    return this.#isCut;
  }

  cut(): void {
    this.#isCut = true;
    for (const socket of this.#sockets) {
      socket.destroy();
    }
  }

  restore(): void {
    this.#isCut = false;
  }

  close(): void {
    this.cut();
    this.#listener.close();
  }

  #forward(from: Socket, to: Socket): void {
    this.#sockets.add(from);
    from.on('error', () => to.destroy());
    from.on('close', () => this.#sockets.delete(from));
    from.pipe(to);
  }
}
