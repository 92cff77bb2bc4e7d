// The words of DQL. ConsoleVocabularyTest fails when the engine knows a word that is missing here.
const words = (text) => text.trim().split(/\s+/);

/** Keywords that need backticks to be used as a name. */
export const RESERVED = words(`
  ALL ALTER AND ANY APPLY AS ASC BETWEEN BY CASE CAST COLLECTION CONFLICT CREATE DELETE DESC DISTINCT DROP ELSE END EVERY EVICT EXPLAIN FALSE FROM
  GROUP HAVING ILIKE IN INNER INSERT INTO IS JOIN LEFT LIKE LIMIT MISSING NOT NULL OFFSET ON OR ORDER OUTER RETURNING RIGHT SATISFIES SELECT SET
  SHOW SIMILAR THEN TRUE UNION UNSET UPDATE USE VALUES WHEN WHERE WITH WITHIN XOR
`);

/** Keywords that are names too. */
export const UNRESERVED = words(`
  ADVISE ARRAY ARRAY_AGG ATTACHMENT AVG BINARY BOOLEAN BOTH CONTEXT COUNT COUNTER CROSS DEFAULT DIRECTIVES DO DOCUMENTS ESCAPE EXCEPT EXISTS FAIL FLOAT FOR
  FULL ID IDS IF INCREMENT INDEX INITIAL INTEGER INTERSECT LEADING LIST MAP MAX MEDIAN MERGE MID MIN NATURAL NOTHING NULLS OBJECT OVER PEERS
  PN_COUNTER PN_INCREMENT POSITION PROFILE PROVISION RAW REGISTER RESET RESTART STRING SUM SYNC SYSTEM TO TOMBSTONE TRAILING TRIM UNKNOWN UNNEST
  UPDATE_LOCAL_DIFF
`);

export const FUNCTIONS = words(`
  abs array_append array_avg array_concat array_contains array_contains_all array_contains_any array_contains_null array_count array_delete
  array_distinct array_except array_flatten array_insert array_intersect array_length array_max array_min array_move array_position array_prepend
  array_put array_range array_remove array_replace array_reverse array_sort array_sum array_union array_update base64_decode byte_length ceil
  char_length character_length clock coalesce concat conflicts contains date_add date_cast date_diff date_format date_part date_range date_sub
  date_trunc decode deserialize_json duration_cast duration_format ends_with field_types floor greatest ifmissing ifmissingornull ifnull is_boolean
  is_number is_string ismissing ismissingornull isnull joinstr json_type least lower lpad ltrim match may_write merge_state missingif nullif nvl
  object_concat object_keys object_length object_put object_remove object_rename object_set object_size object_unset object_values pi plain_query
  pos power rank regexp_like removed_edits repeat replace request_info reverse round round_even rpad rtrim serialize_json siblings sign split
  sqrt starts_with subscribed substr title trim trunc type tz_offset unsaved upper
`);
