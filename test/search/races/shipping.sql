CREATE TABLE orders (
  id uuid PRIMARY KEY,
  number serial,
  sku text NOT NULL,
  cents int NOT NULL,
  charge_id text NOT NULL,
  status text NOT NULL DEFAULT 'paid',
  tracking text,
  created_at timestamptz NOT NULL DEFAULT now(),
  shipped_at timestamptz
);
CREATE TABLE order_events (id bigserial PRIMARY KEY, order_id uuid NOT NULL, type text NOT NULL, at timestamptz NOT NULL);
