// The search of a collection: its text once the typing pauses, and the fields in which it looks.
import { useEffect, useMemo, useState } from 'preact/hooks';
import { execute } from '../api.js';
import { useLoad } from '../hooks.js';
import { WINDOW_ROWS } from './row-window.js';
import { selectTextFields } from './statements.js';

const TYPING_PAUSE_MS = 100;
const FULLTEXT_INDEXES = "SELECT fields FROM system:indexes WHERE `collection` = :collection AND kind = 'fulltext' ORDER BY array_length(fields) DESC, _id";

/**
 * @typedef {object} Search
 * @property {string} text
 * @property {string[][]} [paths] the fields to search; undefined while they load
 * @property {boolean} [isIndexed]
 */

/** Returns the fields of the widest full-text index, or else the text fields of the first rows without the search. */
async function loadFields(selection, signal) {
  const rows = async (statement, args) => (await execute(statement, args, { signal })).items;
  const [index] = await rows(FULLTEXT_INDEXES, { collection: selection.collection });
  if (index) return { paths: index.fields.map(({ key }) => key), isIndexed: true };
  const first = await rows(...selectTextFields(selection, WINDOW_ROWS));
  return { paths: [...new Set(first.flatMap((row) => row['~texts']))].sort().map((name) => [name]), isIndexed: false };
}

/**
 * The component that calls this must have a key that changes with the selection.
 *
 * @returns {{search: ?Search, error: (Error|undefined), reload: function()}} the search is null for a blank text, and
 *   keeps its identity until it changes
 */
export function useSearch(selection, typed) {
  const [text, setText] = useState(typed);
  useEffect(() => {
    const timer = setTimeout(() => setText(typed), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  const isSearching = text.trim() !== '';
  const { data: fields, error, reload } = useLoad(async (signal) => (isSearching ? loadFields(selection, signal) : undefined), [isSearching]);
  const search = useMemo(() => (isSearching ? { text, ...fields } : null), [text, fields]);
  return { search, error, reload };
}
