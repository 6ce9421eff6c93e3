-- The part of the fingerprint that needs no statement for each account or table.
SELECT 'setting', lower(variable_name), variable_value FROM information_schema.global_variables WHERE variable_name IN (
    'innodb_buffer_pool_size', 'innodb_log_file_size', 'innodb_flush_method', 'innodb_lock_wait_timeout', 'key_buffer_size', 'max_connections',
    'max_allowed_packet', 'table_open_cache', 'tmpdir', 'query_cache_type', 'query_cache_size', 'skip_name_resolve', 'log_bin_basename',
    'binlog_expire_logs_seconds', 'max_binlog_size', 'performance_schema', 'userstat', 'tmp_table_size', 'character_set_server', 'collation_server',
    'sql_mode', 'time_zone', 'tx_isolation', 'event_scheduler', 'wait_timeout', 'max_statement_time', 'group_concat_max_len', 'init_connect',
    'log_bin_trust_function_creators', 'slow_query_log', 'slow_query_log_file', 'long_query_time', 'log_error', 'have_ssl', 'tls_version', 'local_infile',
    'secure_file_priv', 'max_password_errors', 'server_audit_logging', 'server_audit_events', 'innodb_encrypt_log', 'encrypt_binlog');
SELECT 'setting plugin', plugin_name, plugin_status FROM information_schema.plugins WHERE plugin_library IS NOT NULL;
SELECT 'privilege account', user, host, json_remove(priv, '$.password_last_changed', '$.version_id') FROM mysql.global_priv;
SELECT 'schema database', schema_name, default_collation_name, schema_comment FROM information_schema.schemata;
SELECT 'schema view', table_schema, table_name, definer, security_type, check_option, view_definition FROM information_schema.views
    WHERE table_schema NOT IN ('mysql', 'sys');
SELECT 'schema routine', db, name, type, definer, sql_mode, body FROM mysql.proc WHERE db NOT IN ('mysql', 'sys');
SELECT 'schema trigger', trigger_schema, trigger_name, definer, action_statement FROM information_schema.triggers WHERE trigger_schema <> 'sys';
SELECT 'schema event', db, name, definer, status, interval_value, interval_field, body FROM mysql.event;
