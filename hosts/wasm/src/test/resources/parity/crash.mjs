import { start } from './probe.mjs';

const probe = await start({ onCrash: (crash) => console.log('reported', crash.cause.name) });
// The second call would return at once.
for (const depth of [0, -1]) {
  try {
    console.log('returned', probe.recurse(depth));
  } catch (crash) {
    console.log('threw', crash.cause.name);
  }
}
