import { DittoError, engineError } from './errors.ts';
import type { Failure } from './protocol.ts';

/** After `credentials_rejected` the app needs another token. Otherwise the same token may succeed later. */
export type AuthenticationLoginFailureCode = 'credentials_rejected' | 'retryable_or_unknown';

const CODE = 'authentication/failed-to-authenticate';

/** A login has failed. */
export class DittoAuthenticationLoginError extends DittoError {
  readonly failureCode: AuthenticationLoginFailureCode;
  /** The `clientInfo` of the webhook's response, if it had one. */
  readonly clientInfoJson: string | null;

  /** @internal */
  constructor(message: string, isRejected: boolean, clientInfoJson: string | null) {
    super(CODE, message);
    this.failureCode = isRejected ? 'credentials_rejected' : 'retryable_or_unknown';
    this.clientInfoJson = clientInfoJson;
  }
}

export function isAuthenticationLoginError(error: unknown): error is DittoAuthenticationLoginError {
  return error instanceof DittoAuthenticationLoginError;
}

/** @internal */
export interface LoginReply {
  clientInfo: string | null;
  isRejected: boolean;
  error: Failure | null;
}

/** @internal */
export function loginError({ clientInfo, isRejected, error }: LoginReply): DittoError | null {
  if (error?.code === CODE) {
    return new DittoAuthenticationLoginError(error.message, isRejected, clientInfo);
  }
  return error && engineError(error.code, error.message);
}
