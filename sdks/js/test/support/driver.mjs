// The driver of the shared scenarios in Node. Its argument is the path of the package's index.js.
import { Console } from 'node:console';
import { pathToFileURL } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { drive } from './driver-commands.mjs';

globalThis.console = new Console(process.stderr);

// Readline would also end a line at U+2028, which JSON does not escape.
async function* readLines() {
  let rest = '';
  for await (const chunk of process.stdin.setEncoding('utf8')) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop();
    yield* lines;
  }
}

await drive(readLines(), {
  sdk: await import(pathToFileURL(process.argv[2])),
  write: (line) => process.stdout.write(`${line}\n`),
  collectGarbage() {
    setFlagsFromString('--expose-gc');
    runInNewContext('gc')();
  },
});
