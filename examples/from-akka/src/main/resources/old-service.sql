-- What the old service already has: the tables of its journal plugin and its projection, and its read model.

CREATE TABLE IF NOT EXISTS event_journal (
  ordering bigserial UNIQUE,
  persistence_id varchar(255),
  sequence_number bigint,
  deleted boolean NOT NULL DEFAULT false,
  writer varchar(255) NOT NULL,
  write_timestamp bigint,
  adapter_manifest varchar(255),
  event_ser_id integer NOT NULL,
  event_ser_manifest varchar(255) NOT NULL,
  event_payload bytea NOT NULL,
  meta_ser_id integer,
  meta_ser_manifest varchar(255),
  meta_payload bytea,
  PRIMARY KEY (persistence_id, sequence_number)
);

CREATE TABLE IF NOT EXISTS event_tag (
  event_id bigint REFERENCES event_journal (ordering) ON DELETE CASCADE,
  tag varchar(256),
  PRIMARY KEY (event_id, tag)
);

CREATE TABLE IF NOT EXISTS snapshot (
  persistence_id varchar(255),
  sequence_number bigint,
  created bigint NOT NULL,
  snapshot_ser_id integer NOT NULL,
  snapshot_ser_manifest varchar(255) NOT NULL,
  snapshot_payload bytea NOT NULL,
  meta_ser_id integer,
  meta_ser_manifest varchar(255),
  meta_payload bytea,
  PRIMARY KEY (persistence_id, sequence_number)
);

CREATE TABLE IF NOT EXISTS akka_projection_offset_store (
  projection_name varchar(255),
  projection_key varchar(255),
  current_offset varchar(255) NOT NULL,
  manifest varchar(4) NOT NULL,
  mergeable boolean NOT NULL,
  last_updated bigint NOT NULL,
  PRIMARY KEY (projection_name, projection_key)
);

CREATE TABLE IF NOT EXISTS akka_projection_management (
  projection_name varchar(255),
  projection_key varchar(255),
  paused boolean NOT NULL,
  last_updated bigint NOT NULL,
  PRIMARY KEY (projection_name, projection_key)
);

CREATE TABLE IF NOT EXISTS cart_summary (cart text PRIMARY KEY, pieces bigint NOT NULL, last_item text NOT NULL);
