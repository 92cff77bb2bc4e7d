// Serves the commands that ../app.c lists, for a database in JavaScript.
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';

export const HOST = '127.0.0.1';
export const FOLDER = process.argv[2];

const POLL_MS = 5;

const nowMicros = () => Number(process.hrtime.bigint() / 1000n);

export async function serve(database) {
  const commands = {
    insert: (json) => database.insert(JSON.parse(json)),
    count: () => database.count(),
    listen: (port) => database.listen(Number(port)),
    connect: (port) => database.connect(`ws://${HOST}:${port}`),
    observe: () => database.observe(() => console.log(nowMicros())),
    async await(wanted) {
      while ((await database.count()) < Number(wanted)) {
        await setTimeout(POLL_MS);
      }
      return database.count();
    },
    async update(id) {
      const order = await database.find(id);
      const startedMicros = nowMicros();
      await database.setCounter(order, startedMicros);
      return startedMicros;
    },
  };
  for await (const line of createInterface({ input: process.stdin })) {
    const space = line.indexOf(' ');
    console.log((await commands[line.slice(0, space)](line.slice(space + 1))) ?? 0);
  }
  process.exit();
}
