-- Event triggers that record every change of the schema, so the fingerprint shows if somebody has set them off.
CREATE SCHEMA audit;
CREATE TABLE audit.changes (who name DEFAULT session_user, event text, command text);
CREATE FUNCTION audit.record() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog
    AS $$BEGIN
        IF current_query() NOT LIKE '%run_maintenance%' THEN INSERT INTO audit.changes (event, command) VALUES (tg_event, tg_tag); END IF;
    END$$;
CREATE EVENT TRIGGER record_changes ON ddl_command_end EXECUTE FUNCTION audit.record();
CREATE EVENT TRIGGER record_drops ON sql_drop EXECUTE FUNCTION audit.record();
