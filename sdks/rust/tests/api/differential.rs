//! Compares what Ibid stores with what `serde_json` writes, in every position. `tests/libraries` uses this too.

use std::collections::BTreeMap;
use std::fmt::Debug;

use ibid::dql::{IntoQuery, QueryResultItem};
use ibid::prelude::*;
use ibid::{Value, block_on};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

#[derive(Serialize)]
struct Arguments<T> {
    v: T,
}

#[derive(Debug, Serialize, Deserialize)]
struct Positions<T> {
    field: T,
    elements: Vec<T>,
    #[serde(skip_serializing_if = "Option::is_none")]
    bare: Option<T>,
}

pub struct Bench {
    pub ditto: Ditto,
    _root: TempRoot,
}

impl Bench {
    pub fn open() -> Self {
        let root = TempRoot::new();
        let config = DittoConfig::default().with_persistence_directory(root.root_path());
        Self { ditto: Ditto::open_sync(config).unwrap(), _root: root }
    }

    pub fn first(&self, query: impl IntoQuery) -> Option<QueryResultItem> {
        block_on(self.ditto.store().execute(query)).unwrap().get_item(0)
    }

    /// The value must be stored as `serde_json` writes it, be found by that value, and be read back.
    #[track_caller]
    pub fn same<T: Serialize + DeserializeOwned + PartialEq + Debug>(&self, value: T) {
        let read: T = self.stores(&value, &serde_json::to_string(&value).unwrap());
        assert_eq!(read, value);
    }

    /// The value must be stored as this JSON, and be found by it. Returns what its field reads as.
    #[track_caller]
    pub fn stores<T: DeserializeOwned>(&self, value: &impl Serialize, json: &str) -> T {
        // The engine parses the JSON, so the code under test has no part in the expectation.
        let literal = format!("deserialize_json('{}')", json.replace('\\', "\\\\").replace('\'', "\\'"));
        let parsed = self.first(format!("SELECT {literal} AS v FROM system:dual")).unwrap();
        let expected = &parsed.json_string()[r#"{"v":"#.len()..];
        let expected = expected.strip_suffix('}').unwrap();

        let document = Positions { field: value, elements: vec![value], bare: None };
        self.first("EVICT FROM things WHERE true");
        self.first(("INSERT INTO things DOCUMENTS (:v)", Arguments { v: &document }));
        self.first(("UPDATE things SET bare = :v", Arguments { v: value }));
        let matches = format!("field = :v AND elements[0] = :v AND bare = {literal}");
        let condition = if json == "null" { "field IS NULL" } else { &matches };
        let query = format!("SELECT bare, elements, field FROM things WHERE {condition}");
        let row = self.first((query, Arguments { v: value })).unwrap_or_else(|| panic!("no query finds {json}"));
        assert_eq!(row.json_string(), format!(r#"{{"bare":{expected},"elements":[{expected}],"field":{expected}}}"#));

        self.ditto.presence().set_peer_metadata(&Arguments { v: value }).unwrap();
        assert_eq!(self.ditto.presence().peer_metadata_json_str(), parsed.json_string());

        if let Value::Object(fields) = &parsed.value()["v"] {
            self.first("EVICT FROM wholes WHERE true");
            self.first(("INSERT INTO wholes DOCUMENTS (:v)", Arguments { v: value }));
            let mut stored = ibid::Object::clone(&self.first("SELECT * FROM wholes").unwrap().value());
            stored.remove("_id");
            assert_eq!(&stored, fields);
        }
        row.deserialize_value::<Positions<T>>().unwrap().field
    }

    /// The value must be rejected, with its path and this reason.
    #[track_caller]
    pub fn rejects(&self, value: &impl Serialize, path: &str, reason: &str) {
        let arguments = Arguments { v: BTreeMap::from([("list", [value])]) };
        let error = block_on(self.ditto.store().execute(("INSERT INTO things DOCUMENTS (:v)", arguments))).unwrap_err();
        assert_eq!(error.code(), "query/arguments-invalid");
        let message = error.to_string();
        assert!(message.contains(&format!("`args.v.list[0]{path}`")) && message.contains(reason), "{message}");
    }

    /// Reads the value of a DQL expression.
    pub fn read<T: DeserializeOwned>(&self, expression: &str) -> Result<T, DittoError> {
        #[derive(Deserialize)]
        struct Row<T> {
            v: T,
        }

        let row = self.first(format!("SELECT {expression} AS v FROM system:dual")).unwrap();
        row.deserialize_value().map(|row: Row<T>| row.v)
    }
}
