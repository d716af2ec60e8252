CREATE TABLE accounts (id integer PRIMARY KEY, paid integer NOT NULL DEFAULT 0, token bigint NOT NULL DEFAULT 0);
INSERT INTO accounts (id) VALUES (1), (2);
CREATE TABLE epochs (epoch serial PRIMARY KEY, server text NOT NULL UNIQUE);
