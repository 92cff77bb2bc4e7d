// Writes the transcript of each run, which is given as CASE-SEED, to a file of that name.
import { writeFileSync } from 'node:fs';
import { folder, parameters, start } from './probe.mjs';

const [maxLines, ...runs] = parameters;
let probe = await start();
for (const run of runs) {
  let transcript;
  try {
    transcript = probe.run(...run.split('-').map(Number), Number(maxLines));
  } catch (crash) {
    transcript = (crash.cause ?? crash).stack.replaceAll(/\(?data:\S+|\n/g, '');
    probe = await start();
  }
  writeFileSync(`${folder}/${run}.txt`, transcript);
}
