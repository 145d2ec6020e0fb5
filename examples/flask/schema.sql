CREATE TABLE charges (
  id serial PRIMARY KEY,
  idempotency_key text NOT NULL,
  account text NOT NULL,
  amount integer NOT NULL
);
