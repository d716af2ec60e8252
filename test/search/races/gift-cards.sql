CREATE TABLE customers (id serial PRIMARY KEY, email text NOT NULL UNIQUE);
CREATE TABLE cards (
  id serial PRIMARY KEY,
  code text NOT NULL UNIQUE,
  customer_id int NOT NULL REFERENCES customers,
  charge_id text NOT NULL,
  cents int NOT NULL,
  updated_at timestamptz NOT NULL DEFAULT now()
);
CREATE TABLE purchases (
  id bigserial PRIMARY KEY,
  card_id int NOT NULL REFERENCES cards,
  item text NOT NULL,
  cents int NOT NULL,
  created_at timestamptz NOT NULL DEFAULT now()
);
INSERT INTO customers (email) VALUES ('ann@example.com');
