// Loads libibid for @ibid/sdk, which checks this package's version and platform first. An app does not import this file.
const { existsSync } = require('node:fs');
const { join } = require('node:path');
const koffi = require('koffi');

const IBID_REPLY = 0;

const file = process.platform === 'darwin' ? 'libibid.dylib' : 'libibid.so';
// The system cannot load a library from Electron's archive.
const path = join(__dirname, file).replace(/\.asar\//, '.asar.unpacked/');
if (!existsSync(path)) {
  throw new Error(`${path} is missing. Deploy the whole package, and in Electron list it in asarUnpack`);
}

const library = koffi.load(path);
const Bytes = koffi.struct({ data: 'void *', length: 'size_t' });
const open = library.func('ibid_stream_open', 'int32_t', [koffi.out('int *'), koffi.out(koffi.pointer(Bytes))]);
const free = library.func('ibid_free', 'void', ['void *']);

/** Opens a queue, and returns the file descriptor of its socket. The error has the library's `code`. */
function openStream() {
  const [socket, error] = [[-1], {}];
  if (open(socket, error) === IBID_REPLY) {
    return socket[0];
  }
  const { code, message } = JSON.parse(koffi.decode(error.data, 'char', Number(error.length)));
  free(error.data);
  throw Object.assign(new Error(message), { code });
}

module.exports = { path, openStream };
