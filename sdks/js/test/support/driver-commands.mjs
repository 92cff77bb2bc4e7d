// The commands of the shared scenarios, for Node and React Native; sdks/scenarios/README.md has their protocol.

/** The error with which the callback of a transaction fails. */
class AppFailure extends Error {}

const databases = new Map();
const attachments = new Map();
const signals = new Map();
const cancellers = new Map();
const transactions = new Map();
const streams = new Map();

/** The package, and the functions `write` and `collectGarbage` of the runtime. */
let runtime;

const write = (message) => runtime.write(JSON.stringify(message));
const fromHex = (hex) => Uint8Array.from(hex.match(/../g) ?? [], (byte) => Number.parseInt(byte, 16));
const toHex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
const emit = (id, event) => write({ id, event });

function mapChildren(value, convert) {
  if (Array.isArray(value)) {
    return value.map(convert);
  }
  const isObject = typeof value === 'object' && value !== null;
  return isObject ? Object.fromEntries(Object.entries(value).map(([name, field]) => [name, convert(field)])) : value;
}

function untag(value) {
  if (value?.$int !== undefined) {
    return Number.isSafeInteger(Number(value.$int)) ? Number(value.$int) : BigInt(value.$int);
  }
  if (value?.$float !== undefined) {
    return new DataView(fromHex(value.$float).buffer).getFloat64(0);
  }
  if (value?.$bytes !== undefined) {
    return fromHex(value.$bytes);
  }
  if (value?.$wide !== undefined) {
    return BigInt(value.$wide);
  }
  if (value?.$instant !== undefined) {
    return new Date(Math.floor(Number(value.$instant) / 1000));
  }
  return value?.$attachment === undefined ? mapChildren(value, untag) : attachments.get(value.$attachment);
}

function tag(value) {
  if (typeof value === 'bigint' || (Number.isSafeInteger(value) && !Object.is(value, -0))) {
    return { $int: String(value) };
  }
  if (typeof value === 'number') {
    const bits = new Uint8Array(8);
    new DataView(bits.buffer).setFloat64(0, value);
    return { $float: toHex(bits) };
  }
  return value instanceof Uint8Array ? { $bytes: toHex(value) } : mapChildren(value, tag);
}

const rowsOf = (result) => result.items.map((item) => tag(item.value));

const describeResult = (result) => ({
  rows: rowsOf(result),
  json: result.items.map((item) => item.jsonString()),
  ids: tag(result.mutatedDocumentIDs()),
  commit: result.commitID ?? null,
});

const describePeer = (peer) => ({
  key: peer.peerKey,
  name: peer.deviceName,
  metadata: peer.peerMetadata,
  isConnectedToServer: peer.isConnectedToDittoServer,
});

const firstValue = async (ditto, query) => (await ditto.store.execute(query)).items[0].value;

const commands = {
  async open({ id, directory, databaseID, url, caFile, privateKey, encryptionKey }) {
    const { Ditto, DittoConfig, DittoEncryptionKey } = runtime.sdk;
    const config = new DittoConfig({
      databaseID,
      connect: url ? { mode: 'server', url, serverCaFile: caFile } : { mode: 'smallPeersOnly', privateKey },
      persistenceDirectory: directory,
      encryptionKey: encryptionKey && DittoEncryptionKey.raw(fromHex(encryptionKey)),
    });
    databases.set(id, await Ditto.open(config));
  },
  close: (_, ditto) => ditto.close(),
  async execute({ query, args, inTransaction }, ditto, transaction) {
    return describeResult(await (inTransaction ? transaction : ditto.store).execute(query, untag(args)));
  },
  async resave({ query, statement }, ditto) {
    return describeResult(await ditto.store.execute(statement, { doc: await firstValue(ditto, query) }));
  },
  keepOnlyStore({ db }, { store }) {
    databases.set(db, { store, close: () => store.ditto.close() });
    runtime.collectGarbage();
  },
  executeLate: async ({ target, query }) => describeResult(await transactions.get(target).execute(query)),
  async transaction({ id, readOnly, steps, end }, ditto) {
    const scope = async (transaction) => {
      transactions.set(id, transaction);
      for (const step of steps) {
        await answer(step, transaction);
      }
      if (end === 'throw') {
        throw new AppFailure('The callback has failed');
      }
      return end;
    };
    await ditto.store.transaction(scope, { isReadOnly: readOnly });
  },
  wait: ({ id }) =>
    new Promise((resolve) => {
      signals.set(id, resolve);
      emit(id, null);
    }),
  // This SDK checks a query after the registration, so the first result or error decides the answer.
  observe: ({ id, query, args, manual }, { store }) =>
    new Promise((resolve, reject) => {
      const handler = (result, signalNext) => {
        signals.set(id, signalNext);
        emit(id, { rows: rowsOf(result) });
        resolve();
      };
      const register = manual ? store.registerObserverWithSignalNext : store.registerObserver;
      const observer = register.call(store, query, handler, untag(args), reject);
      cancellers.set(id, () => observer.cancel());
    }),
  // This SDK has no type for streams. An app that pulls results registers an observer with `signalNext` for each listener.
  stream({ id, query }) {
    streams.set(id, query);
  },
  listen: ({ id, target }, ditto) =>
    commands.observe({ id, query: streams.get(target), args: {}, manual: true }, ditto),
  async observeOnce({ query, args }, { store }) {
    const { promise, resolve, reject } = Promise.withResolvers();
    const observer = store.registerObserver(query, resolve, untag(args), reject);
    return { rows: rowsOf(await promise.finally(() => observer.cancel())) };
  },
  signal: ({ target }) => signals.get(target)(),
  cancel: ({ target }) => cancellers.get(target)(),
  async subscribe({ id, query, args, priority }, ditto) {
    const { promise, resolve, reject } = Promise.withResolvers();
    const subscription = ditto.sync.registerSubscription(query, untag(args), { priority }, reject);
    cancellers.set(id, () => subscription.cancel());
    // The error of an invalid query comes before the result of a later statement.
    ditto.store.execute('SELECT * FROM system:dual').then(resolve, reject);
    await promise;
  },
  sync: ({ active }, { sync }) => (active ? sync.start() : sync.stop()),
  awaitComplete: (_, { sync }) => sync.whenSubscriptionsComplete(),
  awaitSynced: ({ commit }, { sync }) => sync.whenSyncedToServer(commit),
  async login({ token, provider }, { auth }) {
    const { clientInfo, error } = await auth.login(token, provider);
    if (error) {
      throw error;
    }
    return { clientInfo };
  },
  onExpiration({ id, tokens, provider }, { auth }) {
    let calls = 0;
    return auth.setExpirationHandler(async (ditto, secondsLeft) => {
      const token = tokens[calls++] ?? tokens.at(-1);
      const result = token && (await ditto.auth.login(token, provider));
      emit(id, { secondsLeft, error: result?.error?.code ?? null });
    });
  },
  logout: (_, { auth }) => auth.logout(),
  remember: ({ secret }, { auth }) => auth.remember(secret),
  lock: (_, { auth }) => auth.lock(),
  switchTo: ({ user, secret }, { auth }) => auth.switchTo(user, secret),
  remembered: async (_, { auth }) => ({ users: await auth.rememberedUsers() }),
  status: (_, { auth, sync }) => ({ userID: auth.status.userID, isSyncActive: sync.isActive }),
  async attach({ id, path, metadata }, { store }) {
    const attachment = await store.newAttachment(path, metadata);
    attachments.set(id, attachment);
    return { id: attachment.id, len: attachment.len };
  },
  async fetch({ id, query, field, path }, ditto) {
    const fail = (error) => emit(id, { type: 'failed', code: codeOf(error) });
    const fetcher = ditto.store.fetchAttachment((await firstValue(ditto, query))[field], (event) => {
      if (event.type === 'Progress') {
        emit(id, { type: 'progress', downloaded: event.downloadedBytes, total: event.totalBytes });
      } else if (event.type === 'Deleted') {
        emit(id, { type: 'deleted' });
      }
    });
    cancellers.set(id, () => fetcher.stop());
    const save = async (attachment) => {
      await attachment.copyToPath(path).finally(() => attachment.close());
      emit(id, { type: 'completed', metadata: attachment.metadata });
    };
    fetcher.then(save).catch(fail);
  },
  describe({ name, metadata }, ditto) {
    ditto.deviceName = name;
    return ditto.presence.setPeerMetadata(metadata);
  },
  transports({ lan, listen, connect = [] }, ditto) {
    ditto.updateTransportConfig((config) => {
      config.setAllPeerToPeerEnabled(false);
      config.peerToPeer.lan.isEnabled = Boolean(lan);
      Object.assign(config.listen.tcp, { isEnabled: listen != null, interfaceIP: '127.0.0.1', port: listen ?? 0 });
      config.connect.tcpServers = connect;
    });
  },
  presence({ id }, { presence }) {
    const observer = presence.observe(({ localPeer, remotePeers }) =>
      emit(id, { local: describePeer(localPeer), remote: remotePeers.map(describePeer) }),
    );
    cancellers.set(id, () => observer.stop());
  },
  async repeat({ times, command }) {
    for (let i = 0; i < times; i++) {
      await run(command);
    }
  },
};

const run = (command, transaction) => commands[command.op](command, databases.get(command.db), transaction);

function codeOf(thrown) {
  if (thrown instanceof runtime.sdk.DittoError) {
    return thrown.code;
  }
  return thrown instanceof AppFailure ? 'app' : 'driver';
}

async function answer(command, transaction) {
  try {
    write({ id: command.id, ok: (await run(command, transaction)) ?? null });
  } catch (thrown) {
    write({ id: command.id, error: { code: codeOf(thrown), message: String(thrown) } });
  }
}

/** Runs the command of each line, and closes all databases after the last. */
export async function drive(lines, given) {
  runtime = given;
  for await (const line of lines) {
    answer(JSON.parse(line));
  }
  await Promise.all([...databases.values()].map((ditto) => ditto.close()));
}
