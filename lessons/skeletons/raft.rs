//! Your own Raft, in Rust. ../manual/reference/protocol.md describes the messages.
//!
//! Build it with: rustc --edition 2021 -O -o my-raft raft.rs
//! Test it with:  raft-lab fuzz --server ./my-raft
//!
//! Print things for yourself with `eprintln!`. Stdout is only for messages.
//! Use `BTreeMap` and `BTreeSet`, because the order of a `HashMap` or a `HashSet` is random.

#![allow(dead_code, unused_variables)] // Remove this line once you have filled in the methods.

use json::{object, Json};
use std::{cell::RefCell, fs, io};

/// One server. The lab sends it one message at a time, and `handle` calls the method for that type.
#[derive(Default)]
struct Raft {
    id: String,
    members: Vec<String>,
    peers: Vec<String>,
    current_term: usize,
    voted_for: Option<String>,
    log: Vec<Json>, // entry 1 is log[0]; each looks like {"term": 1, "command": {…}}
    commit_index: usize,
    role: &'static str,
    reset_timer: bool,
    outbox: RefCell<Vec<Json>>, // in a RefCell, so that you can send while you loop over `self.peers`
}

impl Raft {
    fn on_init(&mut self, m: &Json) {
        self.id = m["node_id"].string();
        self.members = m["node_ids"].list().iter().map(Json::string).collect();
        self.peers = self.members.clone();
        self.peers.retain(|name| *name != self.id);
        self.role = "follower";
        // Level 3: after a crash, continue with what `load()` returns.
    }

    fn on_election_timeout(&mut self) {
        // Level 1: become a candidate, and ask the peers for their votes.
    }

    fn on_request_vote(&mut self, src: &str, m: &Json) {
        // Level 1: decide, and answer with `self.send(src, "request_vote_res", object! {term: …, vote_granted: …})`.
    }

    fn on_request_vote_res(&mut self, src: &str, m: &Json) {
        // Level 1: count the vote. You can read `m["term"].number()` and `m["vote_granted"].bool()`.
    }

    fn on_heartbeat(&mut self) {
        // Level 1: send append_entries to every peer. Level 2: add the entries that it lacks.
    }

    fn on_append_entries(&mut self, src: &str, m: &Json) {
        // Level 1: follow the leader, and set `self.reset_timer`. Level 2: store its entries, and answer.
    }

    fn on_append_entries_res(&mut self, src: &str, m: &Json) {
        // Level 2: record what the follower has, and commit what a majority has.
    }

    fn on_request(&mut self, src: &str, m: &Json) {
        // Level 2: leaders append `object! {term: …, command: m}`. Level 4: answer `src` once it is committed.
        self.send(src, "error", object! {code: 11, text: "I take no requests"});
    }

    fn handle(&mut self, src: &str, m: &Json) {
        self.reset_timer = false;
        // Level 1: what does Figure 2 say about a message with a higher term?
        match m["type"].string().as_str() {
            "init" => self.on_init(m),
            "election_timeout" => self.on_election_timeout(),
            "request_vote" => self.on_request_vote(src, m),
            "request_vote_res" => self.on_request_vote_res(src, m),
            "heartbeat" => self.on_heartbeat(),
            "append_entries" => self.on_append_entries(src, m),
            "append_entries_res" => self.on_append_entries_res(src, m),
            "write" | "read" | "cas" => self.on_request(src, m),
            other => panic!("`handle` has no case for {other}"),
        }
        // Level 3: `save(&object! {…})` what must survive a crash. No message has left yet.
        let state = object! {
            term: self.current_term,
            role: self.role,
            vote: self.voted_for,
            log: self.log,
            commit: self.commit_index,
            reset_timer: self.reset_timer,
        };
        self.send("lab", "done", state);
        for message in self.outbox.take() {
            println!("{message}");
        }
    }

    /// Queue a message. `handle` writes it after the state is saved.
    fn send(&self, dest: &str, kind: &str, fields: Json) {
        let message = object! {src: self.id, dest: dest, body: fields.with("type", kind)};
        self.outbox.borrow_mut().push(message);
    }
}

/// Write a value to this server's disk.
fn save(value: &Json) {
    fs::write("disk.json", value.to_string()).expect("cannot write disk.json");
}

/// Return the value that was saved last, if there is one.
fn load() -> Option<Json> {
    match fs::read_to_string("disk.json") {
        Err(error) if error.kind() == io::ErrorKind::NotFound => None,
        text => Some(Json::parse(&text.expect("cannot read disk.json")).expect("disk.json is not JSON")),
    }
}

fn main() {
    let mut raft = Raft::default();
    for line in io::stdin().lines() {
        let message = Json::parse(&line.expect("cannot read stdin")).expect("the line is not JSON");
        raft.handle(&message["src"].string(), &message["body"]);
    }
}

/// The rest of this file reads and writes JSON. You do not need to change it.
mod json {
    use std::collections::{BTreeMap, BTreeSet};
    use std::fmt::{self, Write};

    /// A JSON value. A missing field is `Null`, which reads as 0, false, "" or an empty list.
    #[derive(Clone, Debug, Default, PartialEq)]
    pub enum Json {
        #[default]
        Null,
        Bool(bool),
        Number(f64),
        String(String),
        List(Vec<Json>),
        Object(BTreeMap<String, Json>),
    }

    /// Make an object, such as `object! {term: 1, entries: self.log[2..]}`. It copies the values.
    macro_rules! object {
        ($($name:ident: $value:expr),* $(,)?) => {
            Json::Object(Default::default())$(.with(stringify!($name), &$value))*
        };
    }
    pub(crate) use object;

    impl Json {
        #[track_caller]
        pub fn number(&self) -> usize {
            match self {
                Json::Null => 0,
                Json::Number(number) if *number >= 0.0 && number.fract() == 0.0 => *number as usize,
                _ => panic!("{self} is not a whole number from 0 on"),
            }
        }

        #[track_caller]
        pub fn bool(&self) -> bool {
            match self {
                Json::Null => false,
                Json::Bool(value) => *value,
                _ => panic!("{self} is not true or false"),
            }
        }

        #[track_caller]
        pub fn string(&self) -> String {
            match self {
                Json::Null => String::new(),
                Json::String(text) => text.clone(),
                _ => panic!("{self} is not a string"),
            }
        }

        /// Return `None` for `Null`, and otherwise the string. Use this to load a vote.
        #[track_caller]
        pub fn optional_string(&self) -> Option<String> {
            (*self != Json::Null).then_some(self.string())
        }

        #[track_caller]
        pub fn list(&self) -> &[Json] {
            match self {
                Json::Null => &[],
                Json::List(items) => items,
                _ => panic!("{self} is not a list"),
            }
        }

        #[track_caller]
        pub fn fields(&self) -> &BTreeMap<String, Json> {
            static NONE: BTreeMap<String, Json> = BTreeMap::new();
            match self {
                Json::Null => &NONE,
                Json::Object(fields) => fields,
                _ => panic!("{self} is not an object"),
            }
        }

        /// Return this object with one more field.
        #[track_caller]
        pub fn with(self, name: &str, value: impl ToJson) -> Json {
            let Json::Object(mut fields) = self else { panic!("{self} is not an object") };
            fields.insert(name.to_string(), value.to_json());
            Json::Object(fields)
        }

        pub fn parse(text: &str) -> Option<Json> {
            let mut parser = Parser(text);
            parser.value().filter(|_| parser.0.trim().is_empty())
        }
    }

    impl std::ops::Index<&str> for Json {
        type Output = Json;

        #[track_caller]
        fn index(&self, name: &str) -> &Json {
            self.fields().get(name).unwrap_or(&Json::Null)
        }
    }

    /// What can be a value in `object!`. You can implement it for your own types.
    pub trait ToJson {
        fn to_json(&self) -> Json;
    }

    macro_rules! to_json {
        ($([$($item:ident)?] $kind:ty: |$it:ident| $json:expr;)*) => {$(
            impl<$($item: ToJson)?> ToJson for $kind {
                fn to_json(&self) -> Json {
                    let $it = self;
                    $json
                }
            }
        )*};
    }

    to_json! {
        [] Json: |it| it.clone();
        [] bool: |it| Json::Bool(*it);
        [] usize: |it| Json::Number(*it as f64);
        [] u64: |it| Json::Number(*it as f64);
        [] i32: |it| Json::Number(*it as f64);
        [] str: |it| Json::String(it.to_string());
        [] String: |it| Json::String(it.clone());
        [T] Option<T>: |it| it.as_ref().map_or(Json::Null, T::to_json);
        [T] [T]: |it| Json::List(it.iter().map(T::to_json).collect());
        [T] Vec<T>: |it| it[..].to_json();
        [T] BTreeSet<T>: |it| Json::List(it.iter().map(T::to_json).collect());
        [T] BTreeMap<String, T>: |it| Json::Object(it.iter().map(|(k, v)| (k.clone(), v.to_json())).collect());
    }

    impl<T: ToJson, const N: usize> ToJson for [T; N] {
        fn to_json(&self) -> Json {
            self[..].to_json()
        }
    }

    impl<T: ToJson + ?Sized> ToJson for &T {
        fn to_json(&self) -> Json {
            T::to_json(self)
        }
    }

    impl fmt::Display for Json {
        fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
            let comma = |position| if position == 0 { "" } else { "," };
            match self {
                Json::Null => out.write_str("null"),
                Json::Bool(value) => write!(out, "{value}"),
                Json::Number(number) => write!(out, "{number}"),
                Json::String(text) => {
                    out.write_char('"')?;
                    for c in text.chars() {
                        match c {
                            '"' | '\\' => write!(out, "\\{c}")?,
                            '\0'..='\x1f' => write!(out, "\\u{:04x}", c as u32)?,
                            _ => out.write_char(c)?,
                        }
                    }
                    out.write_char('"')
                }
                Json::List(items) => {
                    out.write_char('[')?;
                    for (position, item) in items.iter().enumerate() {
                        write!(out, "{}{item}", comma(position))?;
                    }
                    out.write_char(']')
                }
                Json::Object(fields) => {
                    out.write_char('{')?;
                    for (position, (name, value)) in fields.iter().enumerate() {
                        write!(out, "{}{}:{value}", comma(position), name.to_json())?;
                    }
                    out.write_char('}')
                }
            }
        }
    }

    /// The text that has not been read yet.
    struct Parser<'a>(&'a str);

    impl Parser<'_> {
        fn value(&mut self) -> Option<Json> {
            for (word, value) in [("null", Json::Null), ("true", Json::Bool(true)), ("false", Json::Bool(false))] {
                if self.take(word).is_some() {
                    return Some(value);
                }
            }
            if self.0.starts_with('"') {
                return self.string().map(Json::String);
            }
            if self.take("[").is_some() {
                let mut items = Vec::new();
                while self.take("]").is_none() {
                    self.take(if items.is_empty() { "" } else { "," })?;
                    items.push(self.value()?);
                }
                return Some(Json::List(items));
            }
            if self.take("{").is_some() {
                let mut fields = BTreeMap::new();
                while self.take("}").is_none() {
                    self.take(if fields.is_empty() { "" } else { "," })?;
                    let name = self.string()?;
                    self.take(":")?;
                    fields.insert(name, self.value()?);
                }
                return Some(Json::Object(fields));
            }
            let end = self.0.find(|c| !"+-.0123456789eE".contains(c)).unwrap_or(self.0.len());
            let (number, rest) = self.0.split_at(end);
            self.0 = rest;
            number.parse().ok().map(Json::Number)
        }

        fn string(&mut self) -> Option<String> {
            self.take("\"")?;
            let mut units = Vec::new(); // UTF-16, because JSON escapes some characters as two halves
            loop {
                match self.next()? {
                    '"' => return Some(String::from_utf16_lossy(&units)),
                    '\\' => units.push(match self.next()? {
                        'u' => (0..4).try_fold(0, |sum, _| Some(sum * 16 + self.next()?.to_digit(16)? as u16))?,
                        c => b"\"\\/\x08\x0c\n\r\t"["\"\\/bfnrt".find(c)?] as u16,
                    }),
                    c => units.extend_from_slice(c.encode_utf16(&mut [0; 2])),
                }
            }
        }

        fn next(&mut self) -> Option<char> {
            let c = self.0.chars().next()?;
            self.0 = &self.0[c.len_utf8()..];
            Some(c)
        }

        /// Skip spaces, and then this word if it comes next.
        fn take(&mut self, word: &str) -> Option<()> {
            self.0 = self.0.trim_start();
            self.0 = self.0.strip_prefix(word)?;
            Some(())
        }
    }
}
