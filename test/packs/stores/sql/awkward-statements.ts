// Statements in which a table is easy to miss, over the tables of `fixtures/schema.sql`.

/** The text, the tables that it reads, and those that it changes. `*` is every table. */
export type Case = readonly [sql: string, reads: string, writes?: string];

const COMMON: readonly Case[] = [
  ["SELECT 1 FROM users u, posts p WHERE p.user_id = u.id", "users posts"],
  ["SELECT 1 FROM users JOIN posts ON posts.user_id = users.id, tags", "users posts tags"],
  ["SELECT 1 FROM(users JOIN(posts CROSS JOIN tags)ON users.id = 1)", "users posts tags"],
  ["SELECT 1 FROM ((SELECT id FROM users) u JOIN posts USING (id)), tags", "posts tags users"],
  ["SELECT 1 FROM users NATURAL LEFT OUTER JOIN archive", "users archive"],
  ["SELECT 1 FROM users JOIN posts ON left(title, 1) = 'a' LEFT JOIN tags ON true", "users posts tags"],
  ["SELECT 1 FROM users JOIN posts ON posts.id IN (SELECT post_id FROM comments)", "users posts comments"],
  ["select/* FROM tags */1 from\n\tusers -- JOIN posts\n, archive", "users archive"],
  ["SELECT 'it''s FROM tags', extract(year FROM created) FROM users", "users"],
  ["SELECT CASE WHEN EXISTS (SELECT 1 FROM posts) THEN (SELECT max(id) FROM tags) END", "posts tags"],
  ["SELECT coalesce(((SELECT max(id) FROM tags) + 1), 0)", "tags"],
  ["SELECT id FROM users ORDER BY (SELECT max(id) FROM tags) LIMIT 1", "users tags"],
  ["(SELECT id FROM users) UNION ALL (SELECT id FROM tags) EXCEPT SELECT id FROM archive", "archive users tags"],
  ["WITH users AS (SELECT * FROM users) SELECT * FROM users", "users"],
  ["WITH a AS (SELECT id FROM tags), b AS (SELECT id FROM a) SELECT * FROM b", "tags"],
  ["WITH RECURSIVE n (i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 3) SELECT * FROM n, tags", "tags"],
  ["SELECT 1 FROM (WITH tags AS (SELECT 1 AS id) SELECT * FROM tags) a, (SELECT id FROM tags) b", "tags"],
  ["SELECT sum(views) OVER w FROM posts WINDOW w AS (ORDER BY id)", "posts"],
  ["INSERT INTO tags(name) VALUES ('copied from users')", "", "tags"],
  ["INSERT INTO archive VALUES (1, (SELECT max(title) FROM posts))", "posts", "archive"],
  ["INSERT INTO archive (SELECT id, title FROM posts)", "posts", "archive"],
  ["INSERT INTO archive SELECT id, title FROM posts UNION SELECT id, name FROM tags", "posts tags", "archive"],
  ["UPDATE users SET age = (SELECT count(*) FROM posts, tags)", "users posts tags", "users"],
  ["DELETE FROM archive WHERE id IN (SELECT id FROM posts)", "archive posts", "archive"],
];

export const POSTGRES: readonly Case[] = [
  ...COMMON,
  ['SELECT * FROM ONLY "public"."users" u JOIN public.posts p USING (id) FOR NO KEY UPDATE OF u', "users posts"],
  ["SELECT 1 FROM users u, LATERAL (SELECT 1 FROM posts WHERE user_id = u.id) p, unnest(ARRAY[1, 2]) n", "users posts"],
  ["SELECT ARRAY[(SELECT max(id) FROM tags)], ARRAY(SELECT id FROM posts)", "posts tags"],
  ["SELECT name IS DISTINCT FROM email, $a$ FROM tags $a$, E'\\' FROM tags' FROM users", "users"],
  ["SELECT 1 FROM generate_series(1, (SELECT max(id) FROM tags)) WITH ORDINALITY AS g (n, i)", "tags"],
  ["SELECT 1 WHERE (1, 'a') IN (TABLE archive)", "archive"],
  ['WITH "Tags" AS (SELECT 1) SELECT * FROM Tags', "Tags"],
  ["WITH tags AS (SELECT 1) SELECT * FROM public.tags", "tags"],
  ["WITH tags AS (SELECT 1) UPDATE tags SET name = 'a'", "tags", "tags"],
  [
    "WITH gone AS (DELETE FROM posts RETURNING *) INSERT INTO archive SELECT id, title FROM gone",
    "posts",
    "archive posts",
  ],
  ["DELETE FROM comments c USING posts, users WHERE c.id = 1", "comments posts users", "comments"],
  ["DELETE FROM archive RETURNING (SELECT max(id) FROM tags)", "archive tags", "archive"],
  [
    "UPDATE posts p SET (title, views) = (SELECT name, id FROM tags) FROM users, archive",
    "posts users archive tags",
    "posts",
  ],
  ["INSERT INTO archive VALUES (1) ON CONFLICT DO NOTHING", "archive", "archive"],
  [
    "INSERT INTO archive VALUES (1) ON CONFLICT (id) DO UPDATE SET title = (SELECT max(name) FROM tags)",
    "archive tags",
    "archive",
  ],
  [
    "MERGE INTO archive a USING posts p ON a.id = p.id WHEN NOT MATCHED THEN INSERT VALUES (p.id)",
    "archive posts",
    "archive",
  ],
  ["SELECT pg_advisory_xact_lock(1), count(*)::numeric(9) FROM pg_catalog.pg_class", ""],
  ["SELECT 1 FROM users TABLESAMPLE system (1), tags", "users tags *", "*"],
  ["SELECT query_to_xml('SELECT * FROM tags', true, true, '') FROM users", "users *", "*"],
];

export const MYSQL: readonly Case[] = [
  ...COMMON,
  ['SELECT "a\\" FROM tags" FROM `shop`.`users` FORCE INDEX (email) STRAIGHT_JOIN posts # , tags', "users posts"],
  ["SELECT 1 FROM users /*!50000 , tags */", "users tags"],
  ["SELECT (SELECT max(id) FROM tags) FROM DUAL", "tags"],
  ["UPDATE users u, posts p SET p.views = u.age", "users posts", "posts"],
  ["UPDATE users u JOIN posts p ON p.id = u.id SET views = 1, u.age = 2", "users posts", "users posts"],
  ["DELETE p, c.* FROM users u JOIN posts p JOIN comments c", "users posts comments", "posts comments"],
  ["DELETE FROM c USING posts JOIN comments c USING (id)", "posts comments", "comments"],
  ["INSERT LOW_PRIORITY IGNORE archive SET id = (SELECT max(id) FROM tags)", "archive tags", "archive"],
  [
    "INSERT INTO archive SELECT p.id, p.title FROM posts p JOIN tags ON true ON DUPLICATE KEY UPDATE archive.id = 1",
    "archive posts tags",
    "archive",
  ],
  ["REPLACE archive VALUE (1, 'a')", "archive", "archive"],
  ["SELECT 1 FROM users USE INDEX FOR ORDER BY (email), tags", "users *", "*"],
];
