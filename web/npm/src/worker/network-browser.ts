import type { DittoConfigConnect } from '../config.ts';
import { DittoError } from '../errors.ts';
import { type Cause, Network } from './network.ts';

export function openNetwork(connect: DittoConfigConnect): Network {
  if (connect.mode === 'server' && connect.serverCaFile) {
    throw new DittoError(
      'unsupported',
      'serverCaFile works only in Node. A browser trusts the CAs of its own settings',
    );
  }
  return new Network(diagnose);
}

/** A browser hides why a fetch has failed. Only CORS can be told from the rest: the same URL then responds to a request that does without it. */
async function diagnose(url: string, _thrown: unknown, signal: AbortSignal): Promise<Cause> {
  const responds = (mode: RequestMode) =>
    fetch(url, { mode, credentials: 'omit', cache: 'no-store', signal }).then(
      () => true,
      () => false,
    );
  if (await responds('no-cors')) {
    return (await responds('cors'))
      ? ['CLOSED', 'the connection broke during the request']
      : [
          'DENIED',
          `the server does not allow pages of the origin ${self.origin}; start it with --cors-origin ${self.origin}` +
            " (a proxy's error page, or a URL of another service, looks the same to a browser)",
        ];
  }
  if (!navigator.onLine) {
    return ['NO_RESPONSE', 'the browser is offline'];
  }
  const { protocol, origin } = new URL(url);
  const causes = ['the server is unreachable', "the page's Content-Security-Policy forbids the URL"];
  if (protocol === 'https:') {
    causes.splice(1, 0, `the browser does not trust its certificate (open ${origin}/health to see)`);
  } else if (self.origin.startsWith('https:')) {
    causes.splice(1, 0, 'the browser blocks http as mixed content of an https page');
  } else {
    causes.splice(1, 0, 'it expects https');
  }
  return ['NO_RESPONSE', causes.join(', or ')];
}
