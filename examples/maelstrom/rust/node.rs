//! A minimal library for Maelstrom's protocol, with the standard library only. Each message is handled in its own thread.
#![allow(dead_code)]

use std::io::stdin;
use std::sync::OnceLock;
use std::thread;

/// JSON text, parsed only as far as it is accessed. Strings must not contain escapes; a real node would use serde.
#[derive(Clone, Copy)]
pub struct Json<'a>(pub &'a str);

impl<'a> Json<'a> {
    /// The elements of an array, or the keys and values of an object in turn.
    pub fn parts(self) -> Vec<Json<'a>> {
        let (mut parts, mut start, mut depth, mut in_string) = (Vec::new(), 1, 0, false);
        for (i, c) in self.0.char_indices() {
            match c {
                '"' => in_string = !in_string,
                _ if in_string => {}
                '[' | '{' => depth += 1,
                ',' | ':' | ']' | '}' if depth == 1 => {
                    parts.push(Json(self.0[start..i].trim()));
                    start = i + 1;
                }
                ']' | '}' => depth -= 1,
                _ => {}
            }
        }
        parts.retain(|part| !part.0.is_empty());
        parts
    }

    pub fn find(self, key: &str) -> Option<Json<'a>> {
        self.parts().chunks(2).find(|pair| pair[0].text() == key).map(|pair| pair[1])
    }

    pub fn get(self, key: &str) -> Json<'a> {
        self.find(key).unwrap_or_else(|| panic!("{} lacks {key}", self.0))
    }

    pub fn text(self) -> &'a str {
        self.0.trim_matches('"')
    }

    pub fn int(self) -> i64 {
        self.0.parse().expect("an integer")
    }
}

pub struct Cluster {
    pub id: String,
    pub nodes: Vec<String>,
}

/// Set by the init message.
pub static CLUSTER: OnceLock<Cluster> = OnceLock::new();

/// Sends a message. `fields` are those of the body, without braces.
pub fn send(dest: &str, fields: &str) {
    let src = &CLUSTER.get().unwrap().id;
    println!(r#"{{"src":"{src}","dest":"{dest}","body":{{{fields}}}}}"#);
}

pub fn reply(request: Json, fields: &str) {
    let msg_id = request.get("body").get("msg_id").0;
    send(request.get("src").text(), &format!(r#"{fields},"in_reply_to":{msg_id}"#));
}

pub fn reply_error(request: Json, code: u32) {
    reply(request, &format!(r#""type":"error","code":{code}"#));
}

/// Calls `handle` with the type, the body and the whole of each message.
pub fn run(handle: fn(&str, Json, Json)) {
    for line in stdin().lines().map(Result::unwrap) {
        let body = Json(&line).get("body");
        if body.get("type").text() == "init" {
            let nodes = body.get("node_ids").parts().iter().map(|id| id.text().into()).collect();
            CLUSTER.get_or_init(|| Cluster { id: body.get("node_id").text().into(), nodes });
            reply(Json(&line), r#""type":"init_ok""#);
            continue;
        }
        thread::spawn(move || {
            let body = Json(&line).get("body");
            handle(body.get("type").text(), body, Json(&line));
        });
    }
}
