import { type Ditto, DittoError } from '../index.ts';
import type { ChildServer } from './child-server.ts';
import { CuttableProxy } from './cuttable-proxy.ts';
import { ACKNOWLEDGED, CONNECTED, rows, SyncWait, TIMEOUT_MS } from './sync-wait.ts';

const PROVIDER = 'test';
const RETRY_MS = 100;
const WAITING = "SELECT reason FROM system:undelivered WHERE reason = 'waiting'";

/** A user's id, or for permissions with claims an object such as `{ sub: 'ann', groups: ['north'] }`. */
export type FleetUser = string | { readonly sub: string; readonly [claim: string]: unknown };

/** A real server with the app's permissions and schema, and any number of logged-in devices. To destroy a device, close it. */
export class SyncedFleet {
  readonly #server: ChildServer;
  readonly #open: (url: string) => Promise<Ditto>;
  readonly #afterwards: (cleanup: () => Promise<void>) => void;
  readonly #uplinks = new Map<Ditto, CuttableProxy>();

  /** @internal */
  constructor(
    server: ChildServer,
    open: (url: string) => Promise<Ditto>,
    afterwards: (cleanup: () => Promise<void>) => void,
  ) {
    this.#server = server;
    this.#open = open;
    this.#afterwards = afterwards;
  }

  /** Opens a new device, which is logged in and connected to the server. */
  readonly device = async (user: FleetUser): Promise<Ditto> => {
    const uplink = new CuttableProxy(await this.#server.port);
    this.#afterwards(async () => uplink.close());
    const ditto = await this.#open(await uplink.url);
    ditto.updateTransportConfig((config) => {
      config.connect.retryInterval = RETRY_MS;
    });
    await this.#start(ditto, user);
    this.#uplinks.set(ditto, uplink);
    await this.#awaitLinks();
    return ditto;
  };

  /** Logs the device's user out, and another one in. That needs the link to the server. */
  readonly logIn = async (device: Ditto, user: FleetUser): Promise<void> => {
    if (this.#uplinkOf(device).isCut) {
      throw new DittoError('validation/invalid', 'A login needs the server. Call connect(device) first');
    }
    await device.auth.logout();
    await this.#start(device, user);
    await this.#awaitLinks();
  };

  /** Runs a statement on the server with every right, as a backend does, and returns its rows. */
  readonly executeOnServer = (statement: string, args?: object): Promise<Record<string, unknown>[]> =>
    this.#server.execute(statement, args);

  /** Cuts the device's link to the server, also for logins. Its sync stays active, as in a real outage. */
  readonly disconnect = async (device: Ditto): Promise<void> => {
    this.#uplinkOf(device).cut();
    await this.#awaitLinks();
  };

  /** Restores the device's link to the server. */
  readonly connect = async (device: Ditto): Promise<void> => {
    this.#uplinkOf(device).restore();
    await this.#awaitLinks();
  };

  /**
   * Resolves when every change has gone as far as the links, subscriptions and permissions let it. It fails after 30 s by
   * default.
   */
  readonly awaitSync = async ({ timeoutMs = TIMEOUT_MS }: { timeoutMs?: number } = {}): Promise<void> => {
    const online = this.#online();
    const wait = new SyncWait('The fleet has not synced', online, timeoutMs);
    for (const ditto of online) {
      await wait.untilSubscriptionsComplete(ditto);
    }
    const positions = async () =>
      JSON.stringify([await this.#server.execute(CONNECTED), ...(await this.#rows(online, CONNECTED))]);
    // A received change can cause another one, so nobody may commit while the others are asked.
    await wait.until(async () => {
      const before = await positions();
      return (
        (await this.#server.execute(ACKNOWLEDGED)).length === online.length &&
        (await this.#rows(online, WAITING)).every((waiting) => waiting.length === 0) &&
        (await positions()) === before
      );
    });
  };

  async #start(ditto: Ditto, user: FleetUser): Promise<void> {
    const logIn = async () => {
      const { error } = await ditto.auth.login(this.#server.tokenOf(user), PROVIDER);
      if (error) throw error;
    };
    await logIn();
    await ditto.auth.setExpirationHandler(logIn);
    ditto.sync.start();
  }

  /** Resolves when both ends of each link have noticed its state. */
  #awaitLinks(): Promise<void> {
    const open = [...this.#uplinks.keys()].filter((ditto) => !ditto.isClosed);
    return new SyncWait("The fleet's links have not changed", open, TIMEOUT_MS).until(async () => {
      const online = this.#online();
      const linked = await this.#rows(open, CONNECTED);
      return (
        open.every((ditto, i) => online.includes(ditto) === Boolean(linked[i]?.length)) &&
        (await this.#server.execute(CONNECTED)).length === online.length
      );
    });
  }

  #online(): Ditto[] {
    return [...this.#uplinks]
      .filter(([ditto, uplink]) => !ditto.isClosed && ditto.sync.isActive && !uplink.isCut)
      .map(([ditto]) => ditto);
  }

  #rows(devices: readonly Ditto[], query: string): Promise<unknown[][]> {
    return Promise.all(devices.map((ditto) => rows(ditto, query)));
  }

  #uplinkOf(device: Ditto): CuttableProxy {
    const uplink = this.#uplinks.get(device);
    if (!uplink) {
      throw new DittoError('validation/invalid', 'The database is not a device of this fleet');
    }
    return uplink;
  }
}
