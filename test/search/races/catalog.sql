CREATE TABLE products (
  id serial PRIMARY KEY,
  name text NOT NULL,
  cents int NOT NULL,
  updated_at timestamptz NOT NULL DEFAULT now()
);
CREATE TABLE price_history (
  id bigserial PRIMARY KEY,
  product_id int NOT NULL REFERENCES products,
  cents int NOT NULL,
  at timestamptz NOT NULL DEFAULT now()
);
