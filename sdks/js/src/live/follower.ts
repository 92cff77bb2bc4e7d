import type { DQLQueryArguments } from '../index.ts';
import { keyOf } from './key.ts';

/** A result whose rows contain the time causes a render with a new time. This delay slows that loop down. */
const FOLLOW_DELAY_MS = 200;

export interface QueryCall {
  readonly query: string;
  readonly args: DQLQueryArguments | undefined;
}

/** Paces the calls of a query whose arguments keep changing. */
export class CallFollower {
  #call: QueryCall;
  /** The call to run next. It waits until the present one has a result, so that a stream of changes cannot starve the query. */
  #nextCall: QueryCall | undefined;
  #phase: 'loading' | 'answered' | 'aboutToFollow' = 'loading';
  readonly #restart: () => void;

  constructor(call: QueryCall, restart: () => void) {
    this.#call = call;
    this.#restart = restart;
  }

  get call(): QueryCall {
    return this.#call;
  }

  /** Changes the call soon, and then restarts the query. */
  follow(call: QueryCall): void {
    this.#nextCall = keyOf('', call) === keyOf('', this.#call) ? undefined : call;
    this.#followLater();
  }

  /** Notes that the present call has a result or an error. */
  onAnswer(): void {
    if (this.#phase === 'loading') {
      this.#phase = 'answered';
      this.#followLater();
    }
  }

  #followLater(): void {
    if (this.#nextCall && this.#phase === 'answered') {
      this.#phase = 'aboutToFollow';
      setTimeout(() => {
        this.#call = this.#nextCall ?? this.#call;
        this.#nextCall = undefined;
        this.#phase = 'loading';
        this.#restart();
      }, FOLLOW_DELAY_MS).unref?.();
    }
  }
}
