import { requireFunction, requireOptionalFunction } from './checks.ts';
import type { Connection, Watch } from './connection.ts';
import type { Ditto } from './ditto.ts';
import { asDittoError, DittoError, messageOf } from './errors.ts';
import { callHandler, Logger } from './logger.ts';
import { type LoginReply, loginError } from './login-error.ts';
import type { Logouts } from './logouts.ts';
import { Observer } from './observer.ts';
import type { UserEpochs } from './user-epochs.ts';
import type { Waits } from './waits.ts';

export type AuthenticationStatus = { isAuthenticated: boolean; userID: string | null };

/** `clientInfo` is the provider's JSON for the app, which a failed login may have too. */
export type LoginResult = { clientInfo: string | null; error: DittoError | null };

/** A handler that is expected to log in. `timeUntilExpiration` is in seconds, and 0 while no user is logged in. */
export type AuthenticationExpirationHandler = (ditto: Ditto, timeUntilExpiration: number) => unknown;

type Question = { question: number; leftMs: number };

const LAST_USER = 'SELECT user_id FROM system:peer_access WHERE is_local';

/** Logs in at the database's server. All tabs share one user, and the login outlasts a reload. */
export class Authenticator {
  /** The provider of `ibid serve --dev-token`. */
  static readonly DEVELOPMENT_PROVIDER: string = '__playgroundProvider';

  /** Whether the database has a server. */
  readonly loginSupported: boolean;
  /**
   * Resolves once a login from before the start is in effect.
   * @internal
   */
  readonly ready: Promise<void>;
  readonly #ditto: Ditto;
  readonly #connection: Connection;
  readonly #waits: Waits;
  readonly #logouts: Logouts;
  readonly #observers = new Set<() => void>();
  #status: AuthenticationStatus = Object.freeze({ isAuthenticated: false, userID: null });
  /** The user for whom the running handler was called, until the next login. That user may leave while the handler fetches a token. */
  #renewal: { userID: string | null; readonly hasLogin: boolean } | null = null;
  #handler: AuthenticationExpirationHandler | null = null;
  #questions: Watch | undefined;

  /** @internal */
  constructor(ditto: Ditto, connection: Connection, waits: Waits, logouts: Logouts) {
    this.#ditto = ditto;
    this.#connection = connection;
    this.#waits = waits;
    this.#logouts = logouts;
    this.loginSupported = ditto.config.connect.mode === 'server';
    this.ready = this.loginSupported
      ? new Promise<void>((resolve) => this.#watchStatus(resolve)).then(() => this.#findExpiredUser())
      : Promise.resolve();
  }

  /** @internal */
  get epochs(): UserEpochs {
    return this.#logouts.epochs;
  }

  get status(): AuthenticationStatus {
    return this.#status;
  }

  /** Who uses the device, or null. Unlike {@link status}, it keeps a user whose login has expired, and who still works offline. */
  get userID(): string | null {
    return this.epochs.current.userID;
  }

  /** Calls the handler soon with {@link userID}, and after each login or logout in any tab. */
  observeUser(handler: (userID: string | null) => void): Observer {
    requireFunction(handler, 'The argument of observeUser');
    let told: string | null | undefined;
    let isStopped = false;
    const report = () => {
      if (!isStopped && told !== this.userID && !this.#ditto.isClosed) {
        told = this.userID;
        callHandler('A handler of the user', () => handler(this.userID));
      }
    };
    const unsubscribe = this.epochs.subscribe(report);
    this.ready.then(report);
    return new Observer(() => {
      isStopped = true;
      unsubscribe();
    });
  }

  /** Calls the handler soon, and after each change. */
  observeStatus(handler: (status: AuthenticationStatus) => void): Observer {
    requireFunction(handler, 'The argument of observeStatus');
    let told: AuthenticationStatus | undefined;
    const report = () => {
      if (this.#observers.has(report) && told !== this.#status && !this.#ditto.isClosed) {
        told = this.#status;
        callHandler('A handler of the authentication status', () => handler(this.#status));
      }
    };
    this.#observers.add(report);
    this.ready.then(report);
    return new Observer(() => this.#observers.delete(report));
  }

  get expirationHandler(): AuthenticationExpirationHandler | null {
    return this.#handler;
  }

  /**
   * Sets the handler, at once. While sync is active it is called every 5 s until a user is logged in, and again at half
   * of the login's lifetime. With several tabs, only one tab's handler is called.
   */
  async setExpirationHandler(handler: AuthenticationExpirationHandler | null): Promise<void> {
    if (handler != null && typeof handler !== 'function') {
      throw new DittoError('validation/invalid', 'The expiration handler must be a function or null');
    }
    this.#handler = handler ?? null;
    this.followSync();
  }

  /**
   * Logs in, and resolves once statements see only the documents that this user may see. A rejected token or an
   * unreachable server is the result's `error`.
   */
  async login(token: string, provider: string): Promise<LoginResult> {
    this.#requireServer('log in');
    if (typeof token !== 'string' || typeof provider !== 'string') {
      throw new DittoError(
        'validation/invalid',
        `login needs a token and a provider as strings, but got ${typeof token} and ${typeof provider}`,
      );
    }
    const renews = this.#renewal?.userID ?? null;
    this.#renewal = null;
    // The saves belong to the present user, and a logout that waits for them must not overtake this call.
    const saves = this.#ditto.store.whenSavesEnded();
    if (saves) {
      await saves;
    }
    const args = { token, provider, renews, ...this.#logouts.stamp() };
    return this.#waits.first<LoginReply>('auth.login', args).then(
      (reply) => ({ clientInfo: reply.clientInfo, error: loginError(reply) }),
      (thrown) => ({ clientInfo: null, error: asDittoError(thrown) }),
    );
  }

  /**
   * Finishes the saves that drafts have requested and stops sync, both in all tabs, discards the login, and then runs `cleanup`. The
   * documents stay, and so does undelivered work.
   */
  async logout(cleanup?: (ditto: Ditto) => unknown): Promise<void> {
    requireOptionalFunction(cleanup, 'The argument of logout');
    this.#requireServer('log out');
    await this.#leave('auth.logout');
    await cleanup?.(this.#ditto);
  }

  /** Works like {@link logout}, but keeps the user's {@link remember remembered} login. */
  async lock(): Promise<void> {
    this.#requireServer('lock');
    await this.#leave('auth.lock');
  }

  async #leave(method: string): Promise<void> {
    this.#ditto.sync.stop();
    const saves = this.#ditto.store.whenSavesEnded();
    if (saves) {
      await saves;
    }
    // The epoch ends before the request, so that no draft saves behind it.
    this.epochs.onLogout();
    await this.#connection.request(method, { removesHandlers: true, ...this.#logouts.stamp() });
  }

  /** Remembers the present login and its renewals under a PIN or key, so that its user can return by {@link switchTo}. */
  async remember(secret: string): Promise<void> {
    this.#requireServer('remember a login');
    // A new leader gets this request again, and another user may have come by then.
    await this.#connection.request('auth.remember', { secret, userID: this.userID, ...this.#logouts.stamp() });
  }

  /**
   * Changes to a remembered user in all tabs, without the server, and resolves once statements see only what that user may see. Start sync again
   * if a lock has stopped it.
   * @throws DittoError `authentication/failed-to-authenticate` if the user is not among the {@link rememberedUsers}, or the secret is wrong. The
   *   tenth wrong secret in a row erases the login
   */
  async switchTo(userID: string, secret: string): Promise<void> {
    this.#requireServer('switch users');
    // The saves belong to the present user, and a lock that waits for them must not overtake this call.
    const saves = this.#ditto.store.whenSavesEnded();
    if (saves) {
      await saves;
    }
    await this.#connection.request('auth.switchTo', { userID, secret, ...this.#logouts.stamp() });
  }

  /** Resolves with the users to whom {@link switchTo} can change, in ascending order. */
  async rememberedUsers(): Promise<string[]> {
    return this.loginSupported ? this.#connection.request<string[]>('auth.rememberedUsers') : [];
  }

  /**
   * Offers the handler to the engine for as long as this instance syncs.
   * @internal
   */
  followSync(): void {
    if (this.loginSupported && this.#handler && this.#ditto.sync.isActive) {
      this.#questions ??= this.#connection.watch<Question>(
        'auth.handler',
        {},
        (question) => this.#answer(question),
        (error) => Logger.error(`The expiration handler will not be called: ${error.message}`),
      );
    } else {
      this.#questions?.cancel();
      this.#questions = undefined;
    }
  }

  async #answer({ question, leftMs }: Question): Promise<void> {
    const renewal = { userID: this.#status.userID, hasLogin: leftMs > 0 };
    this.#renewal = renewal;
    try {
      await this.#handler?.(this.#ditto, Math.ceil(leftMs / 1000));
    } catch (thrown) {
      Logger.error(`The expiration handler failed: ${messageOf(thrown)}`);
    }
    // The next call of the handler may have begun.
    if (this.#renewal === renewal) {
      this.#renewal = null;
    }
    await this.#connection
      .request('auth.handled', { question })
      .catch((thrown) => Logger.debug(`The expiration handler has outlasted its engine: ${messageOf(thrown)}`));
  }

  #watchStatus(onFirst: () => void): void {
    this.#connection.watch<AuthenticationStatus>(
      'auth.observe',
      {},
      (event) => {
        this.#onStatus(event);
        onFirst();
      },
      (error) => {
        Logger.error(`The authentication status is no longer updated: ${error.message}`);
        onFirst();
      },
    );
  }

  /** The status omits a user whose login had expired before this instance opened. */
  async #findExpiredUser(): Promise<void> {
    const epoch = this.epochs.current;
    if (epoch.userID !== null) {
      return;
    }
    try {
      const { items } = await this.#ditto.store.execute<{ user_id: string | null }>(LAST_USER);
      const userID = items[0]?.value.user_id;
      if (userID && this.epochs.current === epoch) {
        this.epochs.onLogin(userID);
      }
    } catch (thrown) {
      if (!this.#ditto.isClosed) {
        Logger.warning(`Reading the last user failed: ${messageOf(thrown)}`);
      }
    }
  }

  #onStatus({ userID }: AuthenticationStatus): void {
    // A slow login can be due for renewal before it takes effect.
    if (this.#renewal?.hasLogin) {
      this.#renewal.userID ??= userID;
    }
    if (userID !== null) {
      this.epochs.onLogin(userID);
    }
    if (userID !== this.#status.userID) {
      this.#status = Object.freeze({ isAuthenticated: userID !== null, userID });
      for (const report of [...this.#observers]) {
        report();
      }
    }
  }

  #requireServer(action: string): void {
    if (!this.loginSupported) {
      throw new DittoError(
        'authentication/failed-to-authenticate',
        `Cannot ${action}: config.connect.mode is not 'server'`,
      );
    }
  }
}
