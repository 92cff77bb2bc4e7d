import { readFileSync } from 'node:fs';
import tls from 'node:tls';
import type { DittoConfigConnect } from '../config.ts';
import { DittoError, messageOf } from '../errors.ts';
import { type Cause, Network } from './network.ts';

export function openNetwork(connect: DittoConfigConnect): Network {
  if (connect.mode === 'server' && connect.serverCaFile) {
    trustOnly(connect.serverCaFile);
  }
  return new Network(diagnose);
}

/** Node keeps its CAs for each thread, and this thread runs one database. */
function trustOnly(file: string): void {
  try {
    tls.setDefaultCACertificates([readFileSync(file, 'utf8')]);
  } catch (thrown) {
    throw new DittoError('validation/invalid', `Cannot read the CA certificates in ${file}: ${messageOf(thrown)}`);
  }
}

const CAUSES: Record<string, Cause> = {
  ENOTFOUND: ['UNKNOWN_HOST', 'unknown host'],
  EAI_AGAIN: ['UNKNOWN_HOST', 'unknown host'],
  ECONNREFUSED: ['REFUSED', 'connection refused'],
  ECONNRESET: ['CLOSED', 'closed by the remote peer'],
  UND_ERR_SOCKET: ['CLOSED', 'closed by the remote peer'],
  EHOSTUNREACH: ['NO_RESPONSE', 'no route to the host'],
  ENETUNREACH: ['NO_RESPONSE', 'no route to the host'],
  ETIMEDOUT: ['NO_RESPONSE', 'the connection timed out'],
  UND_ERR_CONNECT_TIMEOUT: ['NO_RESPONSE', 'the connection timed out'],
  ERR_SSL_WRONG_VERSION_NUMBER: ['NOT_A_PEER', 'the server does not speak TLS; check the scheme and port of the URL'],
  CERT_HAS_EXPIRED: ['UNTRUSTED_SERVER', "the server's certificate has expired, or this machine's clock is ahead"],
  CERT_NOT_YET_VALID: [
    'UNTRUSTED_SERVER',
    "the server's certificate is not valid yet; check the clocks of both machines",
  ],
  HPE_INVALID_CONSTANT: ['NOT_A_PEER', 'the server does not speak HTTP; check the scheme and port of the URL'],
};

function diagnose(url: string, thrown: unknown): Cause {
  const cause = ((thrown as Error).cause ?? thrown) as NodeJS.ErrnoException;
  const code = String(cause.code);
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const { hostname } = new URL(url);
    const names = (cause as { cert?: tls.PeerCertificate }).cert?.subjectaltname ?? 'another host';
    return [
      'UNTRUSTED_SERVER',
      `the server's certificate is for ${names}, not for ${hostname}; connect by one of its names, or add this one to it (--tls-name)`,
    ];
  }
  if (!(code in CAUSES) && /CERT|UNABLE_TO_VERIFY/.test(code)) {
    return [
      'UNTRUSTED_SERVER',
      `the server's certificate is not trusted: ${cause.message} (trust a private CA with config.connect.serverCaFile)`,
    ];
  }
  return CAUSES[code] ?? ['OTHER', cause.message || code];
}
