import { closingOf, keywords, type Token } from './tokens.ts';

/** Keywords and types that may stand before a parenthesis. */
const SYNTAX = keywords(`
  against all and any array as between binary by case cast char character columns cube decimal distinct div else escape except
  exists explain fetch filter first for from group grouping having ilike in index intersect interval is join key lateral like
  limit match materialized next not numeric of offset on operator or over overlaps partition regexp rollup row rows select sets
  some then to union using values varchar varying when where with xor zone`);

/** Common functions of PostgreSQL and MySQL that change no table. A missing one only makes a read count as a write. */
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
  schema second set_config setweight sha1 sha2 sha256 sign similarity sin sleep split_part sqrt starts_with statement_timestamp
  stddev stddev_pop stddev_samp str_to_date strcmp string_agg string_to_array strpos subdate substr substring substring_index sum
  sysdate tan time time_to_sec timediff timestamp timestampadd timestampdiff timezone transaction_timestamp translate trim trunc
  truncate tsrange tstzrange txid_current ucase unaccent unhex unix_timestamp unnest upper user utc_date utc_timestamp uuid
  uuid_generate_v4 uuid_to_bin uuidv7 var_pop var_samp variance version week weekday width_bucket year yearweek`);
const BUILT_IN_FAMILIES = /^(?:_?PG|JSONB?|REGEXP|TO|TS|ST|INET)_|^HAS_\w+_PRIVILEGE$|TO_TSQUERY$/;
/** After these, a name with parentheses is a type, or an alias with its columns. */
const BEFORE_OTHER_NAMES = keywords(':: as with recursive copy');

/** Whether a statement calls a function of the application, which may do anything. */
export function callsUnknownFunction(tokens: readonly Token[]): boolean {
  return tokens.some(({ type, text, key }, i) => {
    if (tokens[i + 1]?.key !== '(' || (type !== 'word' && type !== 'quoted')) return false;
    if (SYNTAX.has(key) || BEFORE_OTHER_NAMES.has(tokens[i - 1]?.key) || key === 'COPY') return false;
    if (tokens[i - 1]?.key === '.') return !/^"?(?:pg_catalog|information_schema)"?$/i.test(tokens[i - 2]?.text ?? '');
    const name = key || text.slice(1, -1).toUpperCase();
    if (BUILT_IN.has(name) || BUILT_IN_FAMILIES.test(name)) return false;
    const end = closingOf(tokens, i + 1);
    const isCommonTable = tokens[end + 1]?.key === 'AS' && tokens[end + 2]?.key === '(';
    return !isCommonTable;
  });
}
