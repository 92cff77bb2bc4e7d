// Runs the program that the variable PROGRAM names. The process ends with it.
import * as sdk from '@ibid/react-native';
import * as checks from './checks.js';
import { drive } from './driver-commands.mjs';
import { keepSharedList } from './shared-list.js';
import { readLines, Terminal, writeLine } from './terminal.js';

const programs = {
  driver: () => drive(readLines(), { sdk, write: writeLine, collectGarbage: () => globalThis.gc() }),
  sharedList: keepSharedList,
  ...Object.fromEntries(
    Object.entries(checks).map(([name, check]) => [
      name,
      async () => writeLine(`result ${JSON.stringify(await check())}`),
    ]),
  ),
};

programs[Terminal.variable('PROGRAM')]().then(
  () => Terminal.exit(0),
  (error) => {
    console.error(error.stack);
    Terminal.exit(1);
  },
);
