//! A counter that stays available. Each node owns its own sum, and sends it to its peers with a version twice a second.
//!
//!     rustc --edition 2024 pn_counter.rs
//!     capcheck maelstrom -w pn-counter --bin pn_counter --nemesis partition,network
mod node;

use node::{reply, reply_error, send, Json, CLUSTER};
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::thread;
use std::time::Duration;

/// The version and the sum of each node.
static SUMS: Mutex<BTreeMap<String, (i64, i64)>> = Mutex::new(BTreeMap::new());

fn handle(kind: &str, body: Json, message: Json) {
    let mut sums = SUMS.lock().unwrap();
    match kind {
        "add" => {
            let (version, sum) = sums.entry(CLUSTER.get().unwrap().id.clone()).or_default();
            *version += 1;
            *sum += body.get("delta").int();
            reply(message, r#""type":"add_ok""#);
        }
        "read" => {
            let value: i64 = sums.values().map(|(_, sum)| sum).sum();
            reply(message, &format!(r#""type":"read_ok","value":{value}"#));
        }
        "sum" => {
            let known = sums.entry(message.get("src").text().into()).or_default();
            *known = (*known).max((body.get("version").int(), body.get("sum").int()));
        }
        _ => reply_error(message, 10),
    }
}

fn gossip() {
    let Some(cluster) = CLUSTER.get() else { return };
    let Some((version, sum)) = SUMS.lock().unwrap().get(&cluster.id).copied() else { return };
    for peer in cluster.nodes.iter().filter(|&id| *id != cluster.id) {
        send(peer, &format!(r#""type":"sum","version":{version},"sum":{sum}"#));
    }
}

fn main() {
    thread::spawn(|| loop {
        thread::sleep(Duration::from_millis(500));
        gossip();
    });
    node::run(handle);
}
