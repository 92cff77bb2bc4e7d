// The code that connects to this database. Tests compile and run it, some of them by importing this module in Node.
import { c } from './sdks/c.js';
import { cpp } from './sdks/cpp.js';
import { csharp } from './sdks/csharp.js';
import { dart } from './sdks/dart.js';
import { go } from './sdks/go.js';
import { java } from './sdks/java.js';
import { javascript } from './sdks/javascript.js';
import { kotlin } from './sdks/kotlin.js';
import { python } from './sdks/python.js';
import { rust } from './sdks/rust.js';
import { swift } from './sdks/swift.js';
import { shellWord } from './literals.js';

/**
 * @typedef {object} Target
 * @property {string} url of the database, without a slash at the end
 * @property {string} database
 * @property {string|null} provider the name of the login provider; null for a development login
 * @property {boolean} needsToken false if any token is accepted
 */

/**
 * How to write a first app with one SDK. Each app adds a note, and prints all notes whenever they change.
 *
 * @typedef {object} Sdk
 * @property {string} id
 * @property {string} label
 * @property {string} needs what the developer's machine must have
 * @property {function(string): string} [install] the commands that make an empty folder a project with this version of the SDK
 * @property {string} file
 * @property {function(string): string} literal quotes a string
 * @property {function(Target): string} program
 * @property {string} run
 * @property {string} caOption where the app names the server's own CA
 * @property {{title: string, text: string, code: function(string): string}} [variant] another kind of project, by version
 */

/** @type {Sdk[]} */
export const SDKS = [javascript, kotlin, java, swift, dart, python, csharp, go, rust, cpp, c];

/** @param {Target} target */
export function peerCommand({ url, database, provider, needsToken }) {
  const login = provider === null ? '--dev-token "$TOKEN"' : `--login ${shellWord(provider)}:"$TOKEN"`;
  const lines = [`ibid peer --data ditto-peer --database ${database}`, `--connect ${shellWord(url)}`, needsToken && login, '--subscribe "SELECT * FROM notes"'];
  return lines.filter(Boolean).join(' \\\n  ');
}

/** @param {Target} target */
export function curlCommand({ url }) {
  return `curl ${shellWord(`${url}/api/v5/store/execute`)} \\
  -H "Authorization: Bearer $KEY" -H "Content-Type: application/json" \\
  -d '{"statement": "INSERT INTO notes DOCUMENTS (:note)", "args": {"note": {"text": "Hello from curl"}}}'`;
}
