import { decode } from '../cbor.ts';
import { nodeFiles } from '../node-files.ts';

type Options = { connect: { serverCaFile?: string | null } };

/**
 * Opens a database that trusts the servers which the Wasm would. The library knows neither `NODE_EXTRA_CA_CERTS` nor `process.chdir`, and reads its
 * one file of CAs while it opens.
 */
export async function withTrustOfNode<T>(cbor: Uint8Array, open: (options: object) => Promise<T>): Promise<T> {
  const fs = nodeFiles('A file of CAs');
  const path = process.getBuiltinModule('node:path');
  const options = decode<Options>(cbor);
  const trusting = (file: string) => ({
    ...options,
    connect: { ...options.connect, serverCaFile: path.resolve(file) },
  });
  const extraFile = process.env.NODE_EXTRA_CA_CERTS;
  if (options.connect.serverCaFile) {
    return open(trusting(options.connect.serverCaFile));
  }
  if (!extraFile || !fs.existsSync(extraFile)) {
    return open(cbor); // Node has warned of a missing file
  }
  const folder = fs.mkdtempSync(path.join(process.getBuiltinModule('node:os').tmpdir(), 'ibid-'));
  try {
    const all = [...process.getBuiltinModule('node:tls').rootCertificates, fs.readFileSync(extraFile, 'latin1')];
    fs.writeFileSync(path.join(folder, 'ca.pem'), all.join('\n'));
    return await open(trusting(path.join(folder, 'ca.pem')));
  } finally {
    fs.rmSync(folder, { recursive: true });
  }
}
