-- Version 3: payloads of chunks may be in files. See ADR 0009.

-- Where the payload is, if not in the row, which has an empty one then: a path from the server's data directory on, and how many
-- bytes it has.
ALTER TABLE ringfence_chunk ADD COLUMN file VARCHAR(100);
ALTER TABLE ringfence_chunk ADD COLUMN file_bytes INTEGER NOT NULL DEFAULT 0;

INSERT INTO ringfence_schema (version) VALUES (3);
