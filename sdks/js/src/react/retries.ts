// A component that suspends has no state in which it could notice a volatile argument. So the attempts to render are compared by their query.
import type { Ditto } from '../index.ts';
import type { QueryCall } from '../live/follower.ts';
import { keyOf } from '../live/key.ts';
import { Volatility } from './volatile.ts';

/** React renders a long list in slices. An attempt has ended when no component has suspended for this long. */
const QUIET_MS = 50;
/** React retries at once, so a later render is not the retry of an attempt. */
const RETRY_WINDOW_MS = 1_000;

/** The components that suspend on one query between two retries. The first of them is the same in each retry. */
class Attempt {
  readonly firstCall: QueryCall;
  readonly volatility: Volatility;
  readonly ended: Promise<void>;
  /** The keys of all calls that have suspended. */
  readonly calls = new Set<string>();
  hasEnded = false;

  constructor(firstCall: QueryCall, volatility: Volatility, load: Promise<void>) {
    this.firstCall = firstCall;
    this.volatility = volatility;
    this.calls.add(keyOf('', firstCall));
    this.ended = this.#end(load);
  }

  async #end(load: Promise<void>): Promise<void> {
    await load;
    for (let seen = -1; this.volatility.hasSuspects && seen !== this.calls.size;) {
      seen = this.calls.size;
      await new Promise((resolve) => setTimeout(resolve, QUIET_MS));
    }
    this.hasEnded = true;
  }
}

const attempts = new WeakMap<Ditto, Map<string, Attempt>>();

/** The text may contain the time too. */
function shapeOf({ query }: QueryCall): string {
  return query.replace(/\d+/g, '0');
}

/** Returns what the latest attempts have shown about this call. */
export function volatilityInRetries(ditto: Ditto, call: QueryCall): Volatility {
  const ofDitto = attempts.get(ditto);
  const attempt = ofDitto?.get(shapeOf(call));
  if (attempt?.hasEnded && attempt.calls.has(keyOf('', call))) {
    ofDitto?.delete(shapeOf(call)); // a component has come back for its result
    return Volatility.NONE;
  }
  return attempt?.volatility ?? Volatility.NONE;
}

/** Records that a component suspends until the load ends, and returns the promise that it must throw. */
export function suspend(ditto: Ditto, call: QueryCall, load: Promise<void>): Promise<unknown> {
  const ofDitto = attempts.get(ditto) ?? new Map<string, Attempt>();
  attempts.set(ditto, ofDitto);
  const shape = shapeOf(call);
  const former = ofDitto.get(shape);
  if (former && !former.hasEnded) {
    former.calls.add(keyOf('', call));
    return former.volatility.hasSuspects ? Promise.all([load, former.ended]) : load;
  }
  const volatility = former?.volatility.afterResult(former.firstCall, call) ?? Volatility.NONE;
  volatility.warn(call, former?.volatility);
  const attempt = new Attempt(call, volatility, load);
  ofDitto.set(shape, attempt);
  attempt.ended.then(() => {
    setTimeout(() => ofDitto.get(shape) === attempt && ofDitto.delete(shape), RETRY_WINDOW_MS).unref?.();
  });
  return attempt.ended;
}
