-- Several nodes may start at the same time.
BEGIN;
SELECT pg_advisory_xact_lock(1);
CREATE TABLE IF NOT EXISTS finished_jobs (
    id text NOT NULL,
    status text NOT NULL,
    outcome text NOT NULL,
    attempts int NOT NULL,
    finished_at timestamptz NOT NULL
);
COMMIT;
