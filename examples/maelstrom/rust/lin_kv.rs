//! A key-value store on a single node, with one lock.
//!
//!     rustc --edition 2024 lin_kv.rs
//!     capcheck maelstrom -w lin-kv --bin lin_kv --node-count 1 --concurrency 8 --rate 500 --time-limit 2
mod node;

use node::{reply, reply_error, Json};
use std::collections::BTreeMap;
use std::sync::Mutex;

static STORE: Mutex<BTreeMap<i64, i64>> = Mutex::new(BTreeMap::new());

fn handle(kind: &str, body: Json, message: Json) {
    let key = body.get("key").int();
    let mut store = STORE.lock().unwrap();
    let current = store.get(&key).copied();
    eprintln!("{kind} of key {key}, which is {current:?}");
    match (kind, current) {
        ("write", _) => {
            store.insert(key, body.get("value").int());
            reply(message, r#""type":"write_ok""#);
        }
        (_, None) => reply_error(message, 20),
        ("read", Some(value)) => reply(message, &format!(r#""type":"read_ok","value":{value}"#)),
        ("cas", Some(value)) if value == body.get("from").int() => {
            store.insert(key, body.get("to").int());
            reply(message, r#""type":"cas_ok""#);
        }
        ("cas", _) => reply_error(message, 22),
        _ => reply_error(message, 10),
    }
}

fn main() {
    node::run(handle);
}
