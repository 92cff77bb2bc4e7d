// The app of the tests of sync: notes that belong to users.

/** Opens the database in a tab, and defines the globals that the tests use. The handler logs in with `globalThis.token`. */
export function openNotes(tab, options) {
  return tab.run(
    async (
      { Ditto, DittoConfig, DittoEncryptionKey, init },
      { url, directory, token, key, serverCaFile, query = 'SELECT * FROM notes' },
    ) => {
      await globalThis.ditto?.close();
      await init();
      const config = new DittoConfig('demo', { mode: 'server', url, serverCaFile }, directory);
      if (key) config.encryptionKey = DittoEncryptionKey.raw(new Uint8Array(32).fill(key));
      const ditto = await Ditto.open(config);
      const rows = async (statement) => (await ditto.store.execute(statement)).items.map((item) => item.value);
      Object.assign(globalThis, {
        ditto,
        token,
        rows,
        asked: [],
        conditions: {},
        names: async () =>
          (await rows('SELECT * FROM notes'))
            .map(({ _id }) => _id.name)
            .sort()
            .join(),
        add: async (owner, name, fields) =>
          (
            await ditto.store.execute('INSERT INTO notes DOCUMENTS (:note)', {
              note: { _id: { owner, name }, ...fields },
            })
          ).commitID,
        delivered: () => until(async () => (await rows('SELECT * FROM system:undelivered')).length === 0),
      });
      ditto.observeTransportConditions((condition, source, reason) => {
        conditions[source] = reason ? `${condition}: ${reason}` : condition;
      });
      ditto.auth.setExpirationHandler((instance, seconds) => {
        asked.push(seconds);
        return globalThis.token && instance.auth.login(globalThis.token, 'staff');
      });
      globalThis.subscription = ditto.sync.registerSubscription(query);
      ditto.sync.start();
      return ditto.auth.status;
    },
    options,
  );
}

export function addOnServer(server, owner, name, fields) {
  return server.execute('INSERT INTO notes DOCUMENTS (:note)', { note: { _id: { owner, name }, ...fields } });
}

export function notesOnServer(server, owner) {
  return server.execute('SELECT * FROM notes WHERE _id.owner = :owner ORDER BY _id.name', { owner });
}

/** Waits until the tab has exactly these notes. */
export function awaitNames(tab, expected) {
  return tab.run((_, expected) => until(async () => (await names()) === expected), expected);
}

/** Waits until the condition of WebSockets contains the text, and returns it. */
export function awaitCondition(tab, text) {
  return tab.run((_, text) => until(() => conditions.WebSocket?.includes(text) && conditions.WebSocket), text);
}

/** Adds a note with an attachment of random bytes, and returns their SHA-256. */
export function addPhoto(tab, owner, kibibytes, name = 'photo') {
  return tab.run(
    async (_, [owner, kibibytes, name]) => {
      const bytes = new Uint8Array(kibibytes * 1024);
      for (let at = 0; at < bytes.length; at += 1024) {
        crypto.getRandomValues(bytes.subarray(at, at + 1024));
      }
      const hash = [...new Uint8Array(await crypto.subtle.digest('SHA-256', bytes))];
      const note = { _id: { owner, name }, photo: await ditto.store.newAttachment(bytes) };
      await ditto.store.execute('INSERT INTO COLLECTION notes (photo ATTACHMENT) DOCUMENTS (:note)', { note });
      return hash;
    },
    [owner, kibibytes, name],
  );
}

export async function photoHashOnServer(server, owner, name = 'photo') {
  const { photo } = (await notesOnServer(server, owner)).find(({ _id }) => _id.name === name);
  return [
    ...new Uint8Array(await crypto.subtle.digest('SHA-256', await server.call(`/api/v5/attachments/${photo.id}`))),
  ];
}

/** Waits for the note, and fetches its photo. */
export function photoHashInTab(tab, name) {
  return tab.run(async (_, name) => {
    const { photo } = await until(async () => (await rows(`SELECT photo FROM notes WHERE _id.name = '${name}'`))[0]);
    const bytes = await (await ditto.store.fetchAttachment(photo)).data();
    return [...new Uint8Array(await crypto.subtle.digest('SHA-256', bytes))];
  }, name);
}
