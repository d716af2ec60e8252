CREATE TABLE series (name text PRIMARY KEY, ordered integer NOT NULL, token bigint NOT NULL DEFAULT 0);
CREATE TABLE invoices (
  series text NOT NULL,
  number integer NOT NULL,
  cents integer NOT NULL,
  idempotency_key text UNIQUE,
  issued_at timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX ON invoices (series, number);
CREATE TABLE leases (key text PRIMARY KEY, owner text NOT NULL, expires_at timestamptz NOT NULL);
