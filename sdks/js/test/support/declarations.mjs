// Lists the public API of a package's type declarations, one fact a line, so that an addition changes no other line.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ENTRIES = ['index.d.ts', 'react.d.ts', 'react-ditto.d.ts', 'vue.d.ts', 'svelte.d.ts', 'vitest.d.ts'];
/** These files reuse the names of public declarations. */
const INTERNAL = /^(client\/|worker\/|connection\.|protocol\.)/;
const DECLARATION = /^(export )?(?:declare )?(?:abstract )?(?:class|interface|type|const|function) (\w+)/;

/** The top-level statements of a file that tsc has written. Each is a list of lines. */
function statementsOf(path) {
  const text = readFileSync(path, 'utf8').replace(/^ *\/\*\*(?:(?!\*\/).)*\*\/\n/gms, '');
  return text.split(/\n(?=[a-z])/).map((statement) => statement.trimEnd().split('\n'));
}

function exportsOf(folder, file) {
  return statementsOf(join(folder, file)).flatMap(([line]) => {
    const all = /^export \* from '(.*)\.ts'/.exec(line);
    if (all) return exportsOf(folder, `${all[1]}.d.ts`);
    const [, isType, list] = /^export (type )?\{(.*)\}/.exec(line) ?? [];
    if (list !== undefined)
      return (list.replace(/\w+ as /g, '').match(/(type )?\w+/g) ?? []).map((name) => (isType ? `type ${name}` : name));
    const [, isExported, name] = DECLARATION.exec(line) ?? [];
    return isExported ? [name] : [];
  });
}

/** Each member of a type has the names of the blocks around it, and each alternative of a union has a line. */
function factsOf(name, [head, ...members]) {
  const declared = head.replace(/^(export )?(declare )?/, '');
  const union = /^(type \w+) = ([^(){}<>]+);$/.exec(declared);
  if (union) return union[2].split(' | ').map((alternative) => `${union[1]} includes ${alternative}`);
  const owners = [name];
  const facts = [declared];
  for (const line of members) {
    const depth = Math.max(1, line.search(/\S/) / 4);
    const member = line.trim().replace(/: ".*";$/, ': string;'); // the default message of an error code may change
    owners[depth] = member.replace(/: \{$/, '');
    if (!/^(#?private\b|\}>?;?$)/.test(member)) facts.push(`${owners.slice(0, depth).join('.')}: ${member}`);
  }
  return facts;
}

/** Covers what the entry points export, and the types that those declarations name. */
export function listApi(folder) {
  const declarations = Map.groupBy(
    readdirSync(folder, { recursive: true })
      .filter((file) => file.endsWith('.d.ts') && !INTERNAL.test(file))
      .flatMap((file) => statementsOf(join(folder, file))),
    ([line]) => DECLARATION.exec(line)?.[2],
  );
  const lines = ENTRIES.flatMap((file) => exportsOf(folder, file).map((name) => `${file} exports ${name}`));
  const reached = new Set(lines.map((line) => line.split(' ').at(-1)));
  for (const name of reached) {
    const facts = (declarations.get(name) ?? []).flatMap((statement) => factsOf(name, statement));
    lines.push(...facts);
    for (const word of facts.join(' ').match(/\b[A-Z]\w+/g) ?? []) reached.add(word);
  }
  return [...new Set(lines)].sort();
}
