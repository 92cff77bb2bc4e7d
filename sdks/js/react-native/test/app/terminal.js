import { NativeModules } from 'react-native';

/** The module `TerminalModule.java`. */
export const { Terminal } = NativeModules;

export async function* readLines() {
  for (let line = await Terminal.readLine(); line != null; line = await Terminal.readLine()) {
    yield line;
  }
}

/** Characters beyond ASCII become escapes of JSON. */
export function writeLine(line) {
  const escapeOf = (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  Terminal.writeLine(line.replace(/[\u0080-\uffff]/g, escapeOf));
}
