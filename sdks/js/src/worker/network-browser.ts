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

const LOOPBACK_HOST = /^(127(\.\d+){3}|\[::1\]|(.+\.)?localhost)$/;
const PRIVATE_HOST = /^((10\.\d+|172\.(1[6-9]|2\d|3[01])|192\.168|169\.254)\.\d+\.\d+|\[f[cde].+\]|.+\.local)$/;
const LOCAL_NETWORK_DENIED =
  "the browser denies this site access to the local network; allow that in the site's settings, and reload";

/** A public page needs the user's permission to reach a private address. A browser that has no such permission rejects its name. */
async function isLocalNetworkDenied(hostname: string): Promise<boolean> {
  const stateOf = async (name: string) => (await navigator.permissions.query({ name: name as PermissionName })).state;
  const state = await stateOf(LOOPBACK_HOST.test(hostname) ? 'loopback-network' : 'local-network')
    .catch(() => stateOf('local-network-access')) // Chrome's first name for both
    .catch(() => 'granted');
  return state === 'denied';
}

/** A browser hides why a fetch has failed. So the cause is inferred from which other requests get a response; none of them has a credential. */
async function diagnose(url: string, _thrown: unknown, signal: AbortSignal): Promise<Cause> {
  const request = (target: string, mode: RequestMode) =>
    fetch(target, { mode, credentials: 'omit', cache: 'no-store', signal }).catch(() => undefined);
  const { protocol, origin, host, hostname, port } = new URL(url);
  const isSecurePage = self.origin.startsWith('https:');
  // The server's TLS port rejects plain HTTP with 400. This request is first, or a server that starts meanwhile would look untrusted.
  const plain =
    protocol === 'https:' && port && !isSecurePage ? await request(`http://${host}/health`, 'cors') : undefined;
  if (await request(url, 'no-cors')) {
    return (await request(url, 'cors'))
      ? ['CLOSED', 'the connection broke during the request']
      : [
          'DENIED',
          `the server does not allow pages of the origin ${self.origin}; start it with --cors-origin ${self.origin}` +
            " (a proxy's error page, or a URL of another service, looks the same to a browser)",
        ];
  }
  const hint = `(open ${origin}/health to see)`;
  if (plain?.ok) {
    return ['NOT_A_PEER', 'the server does not speak TLS; check the scheme and port of the URL'];
  }
  if (plain?.status === 400) {
    return [
      'UNTRUSTED_SERVER',
      `the browser does not trust the server's certificate: its CA is unknown, it is not for ${hostname}, or it has expired ${hint}`,
    ];
  }
  const isDenied = await isLocalNetworkDenied(hostname);
  if (isDenied && (LOOPBACK_HOST.test(hostname) || PRIVATE_HOST.test(hostname))) {
    return ['DENIED', LOCAL_NETWORK_DENIED];
  }
  if (!navigator.onLine) {
    return ['NO_RESPONSE', 'the browser is offline'];
  }
  const causes = ['the server is down', "the page's Content-Security-Policy forbids the URL"];
  if (protocol === 'https:') {
    causes.splice(1, 0, `the browser does not trust its certificate for ${hostname} ${hint}`);
  } else if (isSecurePage) {
    causes.splice(1, 0, 'the browser blocks http as mixed content of an https page');
  } else {
    causes.splice(1, 0, 'it expects https');
  }
  if (isDenied) {
    causes.push(`${hostname} has a private address, and ${LOCAL_NETWORK_DENIED}`);
  }
  return ['NO_RESPONSE', causes.join(', or ')];
}
