CREATE TABLE users (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  email text NOT NULL UNIQUE,
  salt text NOT NULL,
  password_hash text NOT NULL,
  is_blocked boolean NOT NULL DEFAULT false,
  created_at timestamptz NOT NULL DEFAULT now()
);
CREATE TABLE sign_ins (
  id bigserial PRIMARY KEY,
  user_id uuid NOT NULL REFERENCES users,
  grant_type text NOT NULL,
  at timestamptz NOT NULL DEFAULT now()
);
