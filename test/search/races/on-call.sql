CREATE TABLE rotas (id serial PRIMARY KEY, name text NOT NULL);
CREATE TABLE engineers (
  id serial PRIMARY KEY,
  rota_id int NOT NULL REFERENCES rotas,
  name text NOT NULL,
  api_key text NOT NULL UNIQUE,
  last_seen_at timestamptz
);
CREATE TABLE shifts (
  engineer_id int PRIMARY KEY REFERENCES engineers,
  rota_id int NOT NULL REFERENCES rotas,
  since timestamptz NOT NULL DEFAULT now()
);
CREATE TABLE audit_log (
  id bigserial PRIMARY KEY,
  request_id uuid NOT NULL,
  engineer_id int NOT NULL,
  action text NOT NULL,
  at timestamptz NOT NULL
);
INSERT INTO rotas (name) VALUES ('payments');
INSERT INTO engineers (rota_id, name, api_key) VALUES (1, 'Ann', 'key-of-ann'), (1, 'Bob', 'key-of-bob');
