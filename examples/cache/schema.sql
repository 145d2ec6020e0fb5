CREATE TABLE posts (id text PRIMARY KEY, body text NOT NULL);
