CREATE TABLE IF NOT EXISTS seat_history (
    n BIGSERIAL PRIMARY KEY,
    seat TEXT NOT NULL,
    status TEXT NOT NULL,
    customer TEXT NOT NULL,
    held_until TIMESTAMPTZ NOT NULL,
    changed_at TIMESTAMPTZ NOT NULL
);
