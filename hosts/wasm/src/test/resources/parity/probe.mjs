import { readFileSync } from 'node:fs';

export const [folder, ...parameters] = process.argv.slice(2);

const { load } = await import(`data:text/javascript;base64,${readFileSync(`${folder}/runtime.js`, 'base64')}`);

export async function start(options) {
  return (await load(readFileSync(`${folder}/ibid.wasm`), options)).exports;
}
