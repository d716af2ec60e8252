CREATE TABLE teams (id serial PRIMARY KEY, name text NOT NULL, created_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE invitations (
  id uuid PRIMARY KEY,
  team_id int NOT NULL REFERENCES teams,
  email text NOT NULL,
  created_at timestamptz NOT NULL DEFAULT now(),
  mailed_at timestamptz,
  accepted_at timestamptz
);
CREATE INDEX ON invitations (team_id, email);
