// Times statements and observers in the folder of its argument. ScriptClient describes the lines of stdin and stdout.
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { Ditto, DittoConfig } from '@ibid/sdk';

const ditto = await Ditto.open(new DittoConfig('scaling', { mode: 'smallPeersOnly' }, process.argv[2]));
const read = ({ items }) => items.map((item) => item.value);
let delivery = Promise.withResolvers();
let observer;

const actions = {
  EXECUTE: async ({ statement, args }) => read(await ditto.store.execute(statement, args)),
  OBSERVE: ({ statement, args }) => {
    const fail = (error) => delivery.reject(error);
    observer = ditto.store.registerObserver(statement, (result) => delivery.resolve(read(result)), args, fail);
    return delivery.promise;
  },
  CHANGE: (request) => Promise.all([actions.EXECUTE(request), delivery.promise]),
  IDLE: ({ ms }) => setTimeout(ms),
  CANCEL: () => observer.cancel(),
};

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line);
  delivery = Promise.withResolvers();
  const before = process.cpuUsage();
  try {
    await actions[request.action](request);
    const { user, system } = process.cpuUsage(before);
    console.log(JSON.stringify({ ns: 1000 * (user + system) }));
  } catch (error) {
    console.log(JSON.stringify({ error: error.message }));
  }
}
await ditto.close();
