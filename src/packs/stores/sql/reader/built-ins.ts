// The names that the servers define, and that use no table of the user. Any other function may read and write every table.
import type { Part } from "./syntax.ts";

const toSet = (words: string): ReadonlySet<string> => new Set(words.trim().split(/\s+/));

/** Keywords and types that may stand before a parenthesis, and are no calls. */
const KEYWORDS = toSet(`
  against all and any array as asc between binary bit by case char character columns cube datetime dec decimal desc distinct div do else escape
  exists filter first float for from group having ilike in interval is like limit mod next not numeric offset on or over overlaps regexp rlike
  rollup row separator set sets some then time timestamp timestamptz to using value values varbinary varchar varying when where xor zone`);

const FUNCTIONS = toSet(`
  any_value array_agg avg bit_and bit_or bit_xor bool_and bool_or corr count covar_pop covar_samp cume_dist dense_rank every first_value
  group_concat grouping lag last_value lead max median min mode nth_value ntile percent_rank percentile_cont percentile_disc rank row_number
  std stddev stddev_pop stddev_samp string_agg sum var_pop var_samp variance

  cast coalesce convert greatest if ifnull isnull least nullif num_nonnulls num_nulls nvl

  abs acos asin atan atan2 cbrt ceil ceiling conv cos cot crc32 degrees exp floor ln log log10 log2 pi pow power radians rand random round
  sign sin sqrt tan trunc truncate width_bucket

  ascii bin bit_length btrim char_length character_length chr concat concat_ws convert_from convert_to decode elt encode field find_in_set
  format from_base64 hex initcap instr lcase left length locate lower lpad ltrim match md5 mid octet_length overlay position quote quote_ident
  quote_literal quote_nullable regexp_count regexp_instr regexp_like regexp_match regexp_matches regexp_replace regexp_split_to_array
  regexp_split_to_table regexp_substr repeat replace reverse right rpad rtrim sha sha1 sha2 sha224 sha256 sha384 sha512 soundex space split_part
  starts_with strcmp string_to_array string_to_table strpos substr substring substring_index to_base64 to_hex translate trim ucase unhex upper

  adddate addtime age clock_timestamp convert_tz curdate current_date current_time current_timestamp curtime date date_add date_bin
  date_format date_part date_sub date_trunc datediff day dayname dayofmonth dayofweek dayofyear extract from_unixtime hour isfinite
  justify_interval last_day localtime localtimestamp make_date make_interval make_time make_timestamp make_timestamptz makedate microsecond
  minute month monthname now quarter sec_to_time second statement_timestamp str_to_date subdate subtime sysdate time_format time_to_sec
  timediff timeofday timestampadd timestampdiff timezone to_char to_date to_days to_number to_timestamp transaction_timestamp unix_timestamp
  utc_date utc_time utc_timestamp week weekday year yearweek

  array_append array_cat array_dims array_fill array_length array_lower array_position array_positions array_prepend array_remove
  array_replace array_to_json array_to_string array_upper cardinality generate_series generate_subscripts unnest
  daterange int4range int8range isempty lower_inc numrange point tsrange tstzrange upper_inc

  json_agg json_array json_array_append json_array_elements json_array_elements_text json_array_insert json_array_length json_arrayagg
  json_build_array json_build_object json_contains json_contains_path json_each json_each_text json_exists json_extract json_extract_path
  json_extract_path_text json_insert json_keys json_length json_merge_patch json_merge_preserve json_object json_object_agg json_object_keys
  json_objectagg json_overlaps json_populate_record json_populate_recordset json_query json_quote json_remove json_replace json_search json_set
  json_strip_nulls json_table json_to_record json_to_recordset json_type json_typeof json_unquote json_valid json_value row_to_json to_json
  jsonb_agg jsonb_array_elements jsonb_array_elements_text jsonb_array_length jsonb_build_array jsonb_build_object jsonb_each jsonb_each_text
  jsonb_exists jsonb_extract_path jsonb_extract_path_text jsonb_insert jsonb_object jsonb_object_agg jsonb_object_keys jsonb_path_exists
  jsonb_path_query jsonb_path_query_array jsonb_path_query_first jsonb_populate_record jsonb_populate_recordset jsonb_pretty jsonb_set
  jsonb_strip_nulls jsonb_to_record jsonb_to_recordset jsonb_typeof to_jsonb

  phraseto_tsquery plainto_tsquery setweight to_tsquery to_tsvector ts_headline ts_rank ts_rank_cd websearch_to_tsquery
  bin_to_uuid crypt digest gen_random_bytes gen_random_uuid gen_salt hashtext hashtextextended hmac inet_aton inet_ntoa similarity unaccent
  uuid uuid_generate_v1 uuid_generate_v4 uuid_short uuid_to_bin uuidv4 uuidv7

  connection_id current_database current_schema current_schemas current_setting current_user currval database format_type found_rows get_lock
  is_free_lock is_used_lock last_insert_id lastval nextval release_all_locks release_lock row_count schema set_config setval sleep to_regclass
  has_column_privilege has_function_privilege has_language_privilege pg_relation_is_updatable pg_relation_size pg_stat_get_activity
  to_regnamespace to_regproc
  has_schema_privilege pg_is_other_temp_schema pg_postmaster_start_time pg_stat_get_bgwriter_stat_reset_time
  txid_current txid_current_if_assigned txid_status user version
  pg_advisory_lock pg_advisory_lock_shared pg_advisory_unlock pg_advisory_unlock_all pg_advisory_unlock_shared pg_advisory_xact_lock
  pg_advisory_xact_lock_shared pg_backend_pid pg_blocking_pids pg_cancel_backend pg_current_wal_lsn pg_current_xact_id pg_get_serial_sequence
  pg_is_in_recovery pg_notify pg_sleep pg_sleep_for pg_sleep_until pg_terminate_backend pg_try_advisory_lock pg_try_advisory_lock_shared
  pg_try_advisory_xact_lock pg_try_advisory_xact_lock_shared pg_typeof`);

const SCHEMAS = toSet("information_schema performance_schema pg_catalog");
/** PostgreSQL looks in its own schema first. */
const CATALOGS = toSet(`
  pg_attrdef pg_attribute pg_class pg_constraint pg_database pg_enum pg_extension pg_index pg_indexes pg_locks pg_namespace pg_range pg_roles
  pg_settings pg_stat_activity pg_tables pg_type`);

/** True if a name before a parenthesis is known to use no table. */
export function isBuiltInCall({ key, text, qualifiers }: Part): boolean {
  if (qualifiers.length > 0) return qualifiers.join(".") === "pg_catalog" && FUNCTIONS.has(text.toLowerCase());
  const name = text.toLowerCase();
  return key === "" ? FUNCTIONS.has(text) : FUNCTIONS.has(name) || KEYWORDS.has(name);
}

export function isBuiltInTable({ key, text, qualifiers }: Part): boolean {
  const schema = qualifiers.at(-1);
  return schema === undefined ? key === "DUAL" || CATALOGS.has(text) : SCHEMAS.has(schema.toLowerCase());
}
