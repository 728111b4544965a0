-- Removes what the files of your own PostgreSQL keep of erased entities: see "Erasure" in docs/use/reports.md.
-- Set "tables" below to those that the erasure has named, and run this file with psql -f, as a superuser. The tables
-- of an external journal are event_journal, snapshot and ringfence_chunk.
--
-- Drop what you have made with CREATE STATISTICS on these tables first, and add pg_statistic_ext_data to the VACUUM.
-- WAL that a replication slot, wal_keep_size or a failing archive retains is not overwritten.
--
-- For any other role the first statement fails. A managed service has no superuser, so run what its roles may:
--   DELETE FROM pg_statistic  needs a superuser. An erasure has already replaced the samples, unless it says otherwise.
--   ANALYZE and VACUUM FULL   need the table's owner, or the database's owner, which pg_statistic needs.
--                             Otherwise they warn, skip the table, and still succeed.
--   the part for the WAL      needs pg_checkpoint, pg_monitor, and EXECUTE on pg_switch_wal.

\set ON_ERROR_STOP on
\set tables 'customers, customers_history, ringfence_table_position'

-- ANALYZE alone keeps the old samples of an empty table.
WITH t AS (SELECT unnest(string_to_array(:'tables', ',')::regclass[]) AS id)
DELETE FROM pg_statistic WHERE starelid IN (TABLE t UNION SELECT indexrelid FROM pg_index JOIN t ON id = indrelid);
ANALYZE :tables;

-- Waits for older transactions, for which VACUUM FULL would keep the deleted rows.
DO $$ DECLARE own xid := pg_current_xact_id()::xid; BEGIN
  WHILE EXISTS (
    SELECT FROM (
      SELECT unnest(ARRAY[backend_xmin, backend_xid]) FROM pg_stat_activity WHERE pid <> pg_backend_pid()
      UNION ALL SELECT unnest(ARRAY[xmin, catalog_xmin]) FROM pg_replication_slots
      UNION ALL SELECT transaction FROM pg_prepared_xacts) AS held (id)
    WHERE age(id) > age(own))
  LOOP PERFORM pg_sleep(0.1), pg_stat_clear_snapshot(); END LOOP;
END $$;
VACUUM FULL :tables, pg_statistic;

-- Overwrites the WAL files that await reuse.
SELECT pg_switch_wal();
CHECKPOINT;
DO $$ BEGIN
  FOR file IN 1..(SELECT count(*) FROM pg_ls_waldir()) LOOP
    PERFORM pg_current_xact_id(); COMMIT; PERFORM pg_switch_wal();
  END LOOP;
END $$;
CHECKPOINT;
