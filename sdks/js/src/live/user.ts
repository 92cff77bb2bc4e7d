import type { Ditto } from '../index.ts';
import { LiveSource, type SourceRequest, type Stop } from './source.ts';
import type { UserState } from './types.ts';

const NOBODY: UserState = Object.freeze({ userID: null });

export function userRequest(ditto: Ditto | null): SourceRequest<LiveSource<UserState>> {
  return { ditto, key: '', create: () => new UserSource(ditto) };
}

class UserSource extends LiveSource<UserState> {
  /** The first render has the user, so that it shows no sign-in form by mistake. */
  constructor(ditto: Ditto | null) {
    super(ditto, NOBODY);
    this.#update();
  }

  /** A source restarts whenever the user changes. */
  protected override observe(): Stop {
    this.#update();
    return () => {};
  }

  #update(): void {
    const userID = this.epoch?.userID ?? null;
    if (userID !== this.getState().userID) {
      this.publish({ userID });
    }
  }
}
