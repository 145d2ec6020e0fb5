"""A payment provider. It charges once for each Idempotency-Key, and every time without one."""
import os
import sqlite3
import threading

from json_server import serve

os.chdir(os.environ.get("CAPCHECK_DATA", "."))
db = sqlite3.connect("bank.db", check_same_thread=False, isolation_level=None)
db.execute("PRAGMA synchronous = EXTRA")
db.execute("CREATE TABLE IF NOT EXISTS charges (id INTEGER PRIMARY KEY, key UNIQUE, reference, account, amount)")
lock = threading.Lock()


def handle(path, headers, charge):
    with lock:
        if charge is None:
            rows = db.execute("SELECT reference, amount FROM charges WHERE account = ?", [path.split("/")[-1]])
            return [{"reference": reference, "amount": amount} for reference, amount in rows]
        key = headers.get("Idempotency-Key")
        earlier = db.execute("SELECT id FROM charges WHERE key = ?", [key]).fetchone()
        if earlier:
            return {"id": earlier[0]}
        row = db.execute("INSERT INTO charges VALUES (NULL, :key, :reference, :account, :amount)", {**charge, "key": key})
        print(f"charged {charge['account']} {charge['amount']} cents for {charge['reference']}")
        return {"id": row.lastrowid}


serve(9000, handle)
