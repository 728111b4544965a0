-- What the switch adds to the old service's database.

-- One row: see Mode.java.
CREATE TABLE IF NOT EXISTS cart_mode (mode text NOT NULL, version bigint NOT NULL);
INSERT INTO cart_mode SELECT 'OLD', 0 WHERE NOT EXISTS (SELECT FROM cart_mode);

-- The fence: it rejects the events of an old entity, even if its node has not noticed the switch.
-- The journal's transactions must be READ COMMITTED, which is PostgreSQL's default.
CREATE OR REPLACE FUNCTION cart_fence() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF (SELECT mode FROM cart_mode) IN ('OLD', 'LEAVING_OLD') THEN RETURN NEW; END IF;
  RAISE 'the journal is fenced, because the carts have moved to Ringfence';
END $$;

CREATE OR REPLACE TRIGGER cart_fence BEFORE INSERT ON event_journal FOR EACH ROW
  WHEN (NEW.persistence_id LIKE 'Cart|%' AND NEW.writer NOT LIKE 'ringfence/%')
  EXECUTE FUNCTION cart_fence();
