"""A payment API. Clients that get no reply repeat their request with the same Idempotency-Key."""
import os

import psycopg
from flask import Flask, request
from psycopg.rows import dict_row

COLUMNS = 'id, idempotency_key AS "idempotencyKey", account, amount'
app = Flask(__name__)


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"], row_factory=dict_row)


@app.post("/charges")
def charge():
    key = request.headers["Idempotency-Key"]
    with connect() as db:
        if os.environ.get("LOCK_KEYS"):
            db.execute("SELECT pg_advisory_xact_lock(hashtext(%s))", [key])
        earlier = db.execute(f"SELECT {COLUMNS} FROM charges WHERE idempotency_key = %s", [key]).fetchone()
        if earlier:
            return earlier
        return db.execute(
            f"INSERT INTO charges (idempotency_key, account, amount) VALUES (%s, %s, %s) RETURNING {COLUMNS}",
            [key, request.json["account"], request.json["amount"]],
        ).fetchone()


@app.get("/accounts/<account>/charges")
def list_charges(account):
    with connect() as db:
        return db.execute(f"SELECT {COLUMNS} FROM charges WHERE account = %s ORDER BY id", [account]).fetchall()
