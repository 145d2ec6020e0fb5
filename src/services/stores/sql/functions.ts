import { commonTableAt } from './tables.ts';
import { keywords, type Token } from './tokens.ts';

/** Keywords and types that may appear before a parenthesis. */
const SYNTAX = keywords(`
  against all and any array as between binary by case cast char character columns cube decimal distinct div else escape except
  exists explain fetch filter first for from group grouping having ilike in index intersect interval is join key lateral like
  limit match materialized next not numeric of offset on operator or over overlaps partition regexp rollup row rows select sets
  some then to union using values varchar varying when where with xor zone conflict set returning value copy`);

/**
 * Common PostgreSQL and MySQL functions that don't modify tables. The list needn't be complete: an unlisted function
 * just makes a read count as a write.
 */
const BUILT_IN = keywords(`
  abs acos adddate addtime age any_value array_agg array_append array_cat array_length array_lower array_position array_prepend
  array_remove array_to_json array_to_string array_upper ascii asin atan atan2 avg bin_to_uuid bit_and bit_count bit_length bit_or
  bool_and bool_or btrim cardinality ceil ceiling char_length character_length chr clock_timestamp coalesce col_description concat
  concat_ws connection_id conv convert convert_from convert_to convert_tz cos count crc32 crypt cume_dist curdate
  current_database current_date current_schema current_schemas current_setting current_time current_timestamp current_user currval
  curtime database date date_add date_bin date_format date_part date_sub date_trunc datediff daterange day dayofmonth dayofweek
  dayofyear decode degrees dense_rank digest elt encode every exp extract field find_in_set first_value floor format format_type
  found_rows from_base64 from_unixtime gen_random_uuid generate_series generate_subscripts get_lock greatest group_concat hashtext
  hashtextextended hex host hour if ifnull initcap instr int4range int8range is_free_lock is_used_lock isfinite isnull json lag
  last_day last_insert_id last_value lastval lcase lead least left length ln locate log log10 lower lpad ltrim make_date
  make_interval make_timestamp max md5 min minute mod mode month nextval now nth_value ntile nullif num_nonnulls obj_description
  octet_length overlay percent_rank percentile_cont percentile_disc pi position pow power quarter quote_ident quote_literal radians
  rand random rank release_all_locks release_lock repeat replace reverse right round row_count row_number row_to_json rpad rtrim
  schema second set_config setweight sha1 sha2 sha224 sha256 sign similarity sin sleep split_part sqrt starts_with statement_timestamp
  stddev stddev_pop stddev_samp str_to_date strcmp string_agg string_to_array strpos subdate substr substring substring_index sum
  sysdate tan time time_to_sec timediff timestamp timestampadd timestampdiff timezone transaction_timestamp translate trim trunc
  truncate tsrange tstzrange txid_current ucase unaccent unhex unix_timestamp unnest upper user utc_date utc_timestamp uuid
  uuid_generate_v4 uuid_to_bin uuidv7 var_pop var_samp variance version week weekday width_bucket year yearweek`);
/**
 * Only the `pg_` prefix is reserved. Other families are spelled out, since applications may have functions such as
 * `to_stock`.
 */
const BUILT_IN_FAMILIES = [
  /^_?pg_(?!temp\b)|^has_(?:table|column|schema|database|sequence|function)_privilege$/,
  /^to_(?:char|date|timestamp|number|hex|jsonb?|tsvector|reg(?:class|type|proc)|days|seconds|base64)$/,
  /^(?:plain|phrase|websearch_)?to_tsquery$|^ts_(?:rank|rank_cd|headline)$|^inet6?_(?:aton|ntoa|(?:client|server)_(?:addr|port))$/,
  /^regexp_(?:count|instr|like|match|matches|replace|substr|split_to_(?:array|table))$/,
  /^jsonb?_(?:(?:build_)?(?:array|object)|(?:array|object_?)?agg|(?:array_elements|each|extract_path)(?:_text)?)$/,
  /^jsonb?_(?:(?:array_)?length|(?:object_)?keys|(?:populate|to)_record(?:set)?|(?:path_)?(?:exists|query(?:_array|_first)?))$/,
  /^jsonb?_(?:contains(?:_path)?|extract|insert|merge_patch|remove|replace|search|set|strip_nulls|table|type(?:of)?|unquote|valid|value)$/,
  /^st_(?:as(?:text|binary|geojson|ewkb)|contains|distance|d?within|geomfrom(?:text|geojson|ewkb)|intersects|(?:make)?point|setsrid|[xy])$/,
];
/** After these tokens, `name(…)` isn't a function call, but a type, or a table or alias with a column list. */
const BEFORE_OTHER_NAMES = keywords(':: as copy into insert');
/** Stands for code that the text of a statement does not show. */
export const HIDDEN_CODE = '?';

/** Whether a function is a known built-in. Any other function may be application code, which could do anything. */
export function isBuiltInFunction(name: string): boolean {
  return BUILT_IN.has(name.toUpperCase()) || BUILT_IN_FAMILIES.some((family) => family.test(name));
}

/**
 * Returns the functions that a statement calls, in lower case. Names include their schema, unless it is a system
 * schema.
 */
export function functionsOf(tokens: readonly Token[]): string[] {
  const plain = (token: Token | undefined): string => token?.text.replaceAll(/["`]/g, '').toLowerCase() ?? '';
  return tokens.flatMap((token, i) => {
    if (tokens[i + 1]?.key !== '(' || (token.type !== 'word' && token.type !== 'quoted')) return [];
    const schema = tokens[i - 1]?.key === '.' ? plain(tokens[i - 2]) : '';
    if (SYNTAX.has(token.key) || BEFORE_OTHER_NAMES.has(tokens[i - (schema ? 3 : 1)]?.key)) return [];
    if (commonTableAt(tokens, i) !== undefined) return [];
    return /^(?:pg_catalog|information_schema|)$/.test(schema) ? plain(token) : `${schema}.${plain(token)}`;
  });
}
