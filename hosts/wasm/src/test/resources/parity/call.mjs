// Prints the result of each exported function that is named.
import { parameters, start } from './probe.mjs';

const exported = await start();
for (const name of parameters) console.log(exported[name]());
