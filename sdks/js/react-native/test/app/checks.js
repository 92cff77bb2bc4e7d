// What differs in React Native. Each function is one run of the app, and HermesTest has the result that it must return.
import * as sdk from '@ibid/react-native';
import { DittoProvider, useDitto, useQuery } from '@ibid/react-native/react';
import { createElement, useEffect } from 'react';
import { AppRegistry } from 'react-native';
import { openDatabase } from './template/src/database.ts';
import { addTask, setDone, TASKS } from './template/src/tasks.ts';
import { Terminal } from './terminal.js';
import { runTransactions } from './unobserved.mjs';

const { Ditto, DittoConfig, DittoKeystore, DittoSyncPermissions, Logger } = sdk;

const insert = (executor, id) => executor.execute('INSERT INTO cars DOCUMENTS ({"_id": :id})', { id });
const idsIn = async ({ store }) => (await store.execute('SELECT _id FROM cars')).items.map(({ value }) => value._id);
const outcomeOf = (promise) => promise.then(() => 'ok').catch((error) => error.code ?? error.name);
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

export const unobservedFailures = () => runTransactions(sdk);

/** An app's crash reporter uses the same hooks. */
export async function trackerOfTheApp() {
  const reported = Promise.withResolvers();
  const onUnhandled = (_, error) => error instanceof TypeError && reported.resolve(error.message);
  HermesInternal.enablePromiseRejectionTracker({ allRejections: true, onUnhandled });
  const { store } = await Ditto.open();
  await store.transaction(async (transaction) => {
    await transaction.execute('SELEKT').catch(() => {});
    Promise.reject(new TypeError('of the app'));
  });
  return reported.promise;
}

/** Stands for a later Hermes, whose promises have no such hooks. */
export async function withoutHooks() {
  for (const name of Object.keys(Promise).filter((key) => key.startsWith('_'))) {
    Object.defineProperty(Promise, name, { enumerable: false });
  }
  const ditto = await Ditto.open();
  const outcome = ditto.store.transaction(async (transaction) => {
    await insert(transaction, 'half');
    transaction.execute('SELEKT');
  });
  return [await outcomeOf(outcome), await idsIn(ditto)];
}

export async function nestedWrites() {
  const { store } = await Ditto.open();
  const [started, queued] = [Promise.withResolvers(), Promise.withResolvers()];
  const outside = started.promise.then(() => {
    queued.resolve();
    return insert(store, 'outside');
  });
  const [nested, late] = await store.transaction(async () => {
    started.resolve();
    await queued.promise;
    await sleep(1);
    return [await outcomeOf(insert(store, 'nested')), outside.then(() => insert(store, 'late'))];
  });
  return { nested, outside: await outcomeOf(outside), late: await outcomeOf(late) };
}

export async function paused() {
  const ditto = await Ditto.open();
  await sleep(1);
  await Terminal.pause();
  let hasTimerFired = false;
  setTimeout(() => {
    hasTimerFired = true;
  }, 1);
  await ditto.store.transaction(async (transaction) => {
    await insert(transaction, 'a');
    await insert(transaction, 'a').catch(() => {});
  });
  // The successor waits for a timer of the package, which limits this handler.
  ditto.observeTakeover(() => new Promise(() => {}));
  const config = DittoConfig.default;
  config.systemParameters = { dql_strict_mode: true };
  return { ids: await idsIn(await Ditto.open(config)), hasTimerFired };
}

/** Fast Refresh runs a module again, which then opens its database again. */
export async function secondOpening() {
  const first = await Ditto.open(new DittoConfig('shop', { mode: 'smallPeersOnly' }, 'till'));
  const second = await Ditto.open(new DittoConfig('shop', { mode: 'smallPeersOnly' }, './other/../till/'));
  await insert(first.store, 'a');
  await first.close();
  await insert(second.store, 'b');
  return idsIn(second);
}

export async function reload() {
  const ditto = await Ditto.open();
  if ((await idsIn(ditto)).length > 0) {
    await insert(ditto.store, 'after');
    return idsIn(ditto);
  }
  await insert(ditto.store, 'before');
  await ditto.store.transaction(async (transaction) => {
    await insert(transaction, 'uncommitted');
    Terminal.reload();
    await new Promise(() => {});
  });
}

/** Adds a car after each result, until it shows two. */
function Cars({ onDone }) {
  const { store } = useDitto();
  const { data } = useQuery('SELECT * FROM cars ORDER BY _id');
  useEffect(() => {
    if (data?.length === 2) {
      onDone(data);
    } else if (data) {
      insert(store, data.length);
    }
  }, [data, store, onDone]);
  return null;
}

const App = ({ ditto, onDone }) => createElement(DittoProvider, { ditto }, createElement(Cars, { onDone }));

export function hooks() {
  AppRegistry.registerComponent('App', () => App);
  return new Promise((onDone) =>
    AppRegistry.runApplication('App', { rootTag: 11, initialProps: { ditto: Ditto.open(), onDone }, fabric: true }),
  );
}

export async function attachmentFiles() {
  const { store } = await Ditto.open();
  const bytes = Uint8Array.from({ length: 700_000 }, (_, i) => i % 251);
  const original = await store.newAttachment(bytes);
  await original.copyToPath('a photo.jpg');
  const copy = await store.newAttachment(`file://${encodeURI(Ditto.DEFAULT_ROOT_DIRECTORY)}/a%20photo.jpg`);
  const isSame = (await copy.data()).join() === bytes.join();
  return { isSame, overwriting: await outcomeOf(original.copyToPath('a photo.jpg')) };
}

export async function otherUrls() {
  const { store } = await Ditto.open();
  const attachment = await store.newAttachment(new Uint8Array(1));
  await attachment.copyToPath(`file:${Ditto.DEFAULT_ROOT_DIRECTORY}/one-slash`);
  await attachment.copyToPath(`file://${Ditto.DEFAULT_ROOT_DIRECTORY}/100%.jpg`);
  return [
    await outcomeOf(store.newAttachment('content://media/external/images/1')),
    await outcomeOf(attachment.copyToPath('content://media/external/images/1')),
  ];
}

/** Returns the strings that come back changed. */
export async function unusualStrings() {
  const { store } = await Ditto.open();
  const texts = ['a\0b', '😀', '\ufeffa', '\ufeffé\0😀%41+'.repeat(5000)];
  await store.execute('INSERT INTO cars DOCUMENTS (:car)', { car: { texts } });
  const { items } = await store.execute('SELECT texts FROM cars');
  return texts.filter((text, i) => items[0].value.texts[i] !== text);
}

export async function logExport() {
  await Ditto.open();
  return (await Logger.exportToFile('log.jsonl.gz')) > 0;
}

export async function keystore() {
  const open = async () => {
    const config = DittoConfig.default;
    config.encryptionKey = await DittoKeystore.encryptionKey();
    await (await Ditto.open(config)).close();
  };
  const outcomes = [await outcomeOf(open()), await outcomeOf(open()), await outcomeOf(Ditto.open())];
  await DittoKeystore.deleteKey();
  return [...outcomes, await outcomeOf(open()), await outcomeOf(DittoKeystore.encryptionKey('../a'))];
}

export async function permissions() {
  return { before: await DittoSyncPermissions.missingPermissions(), after: await DittoSyncPermissions.request() };
}

export async function template() {
  const ditto = await openDatabase(Terminal.variable('SERVER'));
  const [id] = (await addTask(ditto, 'Tea')).mutatedDocumentIDs();
  await ditto.sync.whenSyncedToServer((await setDone(ditto, id, true)).commitID);
  return (await ditto.store.execute(TASKS)).items.map(({ value }) => [value.title, value.done]);
}

export const templateScreen = () => typeof require('./template/src/App.tsx').App;
