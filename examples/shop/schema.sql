CREATE TABLE customers (
  id serial PRIMARY KEY,
  name text NOT NULL UNIQUE,
  token uuid NOT NULL DEFAULT gen_random_uuid(),
  credit int NOT NULL DEFAULT 0
);
CREATE TABLE coupons (code text PRIMARY KEY, amount int NOT NULL, used boolean NOT NULL DEFAULT false);
