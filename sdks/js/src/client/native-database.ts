/**
 * The instances of one thread share a database of the native library, by the rules for tabs. That includes the instances of another copy of the
 * package, which a hot reload or a test runner has loaded. All copies that use one library have the same version.
 */

import { engineError } from '../errors.ts';
import type { Start, ToPage } from '../protocol.ts';
import { admission, joinOf } from '../worker/terms.ts';
import type { NativeHost } from './native-host.ts';
import type { NativeStream } from './native-stream.ts';

/** An instance with its queue. */
export interface Member {
  readonly stream: NativeStream;
  readonly receive: (message: ToPage) => void;
  readonly start: Start;
  /** Makes the folder ready for the native library. */
  readonly prepareFolder: () => Promise<void>;
}

type Phase =
  | { name: 'new' }
  /** A database that is `yielding` admits nobody, and ends when its members have left for a newer release of the app. */
  | { name: 'open' | 'yielding'; handle: number; opener: Start; identity: string | undefined }
  | { name: 'ended' };

/** After `retry`, the instance waits until this database has ended, and then looks for another. */
type Outcome = 'admitted' | 'dismissed' | 'retry';

export class NativeDatabase {
  readonly #directory: string;
  readonly #host: NativeHost;
  readonly #members = new Set<Member>();
  readonly #ended = Promise.withResolvers<void>();
  #phase: Phase = { name: 'new' };
  /** Members enter and leave one at a time, so that the last queue never closes while another is about to attach. */
  #turn: Promise<unknown> = Promise.resolve();

  static of(host: NativeHost, directory: string): NativeDatabase {
    return [...host.databases].find((each) => each.holds(directory)) ?? new NativeDatabase(host, directory);
  }

  private constructor(host: NativeHost, directory: string) {
    this.#host = host;
    this.#directory = directory;
    host.databases.add(this);
  }

  get ended(): Promise<void> {
    return this.#ended.promise;
  }

  holds(directory: string): boolean {
    const identity = 'identity' in this.#phase ? this.#phase.identity : this.#host.identityOf?.(this.#directory);
    return identity ? identity === this.#host.identityOf?.(directory) : directory === this.#directory;
  }

  /** Gives the member's queue this database, which it opens if necessary. Fails if the member cannot have it. */
  enter(member: Member): Promise<Outcome> {
    return this.#inTurn(async () => {
      const phase = this.#phase;
      if (phase.name === 'new') {
        await this.#open(member);
        return 'admitted';
      }
      if (phase.name !== 'open') {
        return 'retry';
      }
      const verdict = admission(await joinOf(phase.opener), await joinOf(member.start));
      switch (verdict.type) {
        case 'admit':
          await member.stream.request('database.attach', { database: phase.handle });
          this.#members.add(member);
          return 'admitted';
        case 'reject':
          throw engineError(verdict.failure.code, verdict.failure.message);
        case 'dismiss':
          return 'dismissed';
        case 'yield':
          this.#phase = { ...phase, name: 'yielding' };
          for (const older of this.#members) {
            older.receive({ type: 'takeover', isServed: true });
          }
          return 'retry';
      }
    });
  }

  /** Closes the member's queue. After the last member, it resolves once the folder is unlocked. */
  leave(member: Member): Promise<void> {
    return this.#inTurn(async () => {
      const wasMember = this.#members.delete(member);
      const wasLast = wasMember && this.#members.size === 0;
      try {
        if (wasMember) {
          // Closing drops the setters that have not started. A getter waits for them.
          await member.stream.request('sync.isActive');
        }
        if (wasLast) {
          await member.stream.request('database.close');
        }
      } finally {
        await member.stream.close();
        if (wasLast) {
          this.#end();
        }
      }
    });
  }

  async #open(member: Member): Promise<void> {
    try {
      await member.prepareFolder();
      const { database } = await this.#host.withTrust(member.start.options, (options) =>
        member.stream.request<{ database: number }>('database.open', options),
      );
      this.#phase = {
        name: 'open',
        handle: database,
        opener: member.start,
        identity: this.#host.identityOf?.(this.#directory),
      };
      this.#members.add(member);
    } catch (thrown) {
      this.#end();
      throw thrown;
    }
  }

  #end(): void {
    this.#phase = { name: 'ended' };
    this.#host.databases.delete(this);
    this.#ended.resolve();
  }

  #inTurn<T>(step: () => Promise<T>): Promise<T> {
    const outcome = this.#turn.then(step);
    this.#turn = Promise.allSettled([outcome]);
    return outcome;
  }
}
