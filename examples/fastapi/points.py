"""Counts loyalty points in Redis. With DEDUPLICATE, a repeated request has no further effect."""
import os

from fastapi import FastAPI, Header
from redis.asyncio import Redis

ADD_ONCE = "if redis.call('SADD', KEYS[1], ARGV[1]) == 1 then redis.call('INCRBY', KEYS[2], ARGV[2]) end"
app = FastAPI()
redis = Redis.from_url(os.environ["REDIS_URL"], socket_timeout=1)


@app.post("/points")
async def add(amount: int, x_request_id: str = Header()):
    if os.environ.get("DEDUPLICATE"):
        await redis.eval(ADD_ONCE, 2, "requests", "points", x_request_id, amount)
    else:
        await redis.incrby("points", amount)


@app.get("/points")
async def total():
    return int(await redis.get("points") or 0)
