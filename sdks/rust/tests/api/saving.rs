use std::collections::HashMap;

use ibid::prelude::*;
use ibid::{Timestamp, block_on};
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::Fixture;

const SCHEMA: &str = "ALTER SYSTEM SET schema = 'COLLECTION orders (guests COUNTER, lines LIST (dish STRING),
    seats MAP OF STRING, note STRING, tip INTEGER, due STRING, price NUMBER, photo ATTACHMENT)'";
const INSERT: &str = "INSERT INTO orders DOCUMENTS ({'_id': 'o1', 'guests': 2, 'lines': [{'_id': 'a', 'dish': 'pie'}],
    'seats': {'a': 'ann', 'b': 'ben'}, 'note': 'window', 'due': '2026-03-15T10:30:45Z',
    'price': 10.0, 'photo': :photo})";
const COLLEAGUE: &str = "UPDATE orders APPLY guests INCREMENT BY 5
    SET lines = array_append(lines, {'_id': 'b', 'dish': 'tea'}), seats.c = 'cy', tip = 3";
const SAVE: &str = "UPDATE orders APPLY CHANGES FROM :read TO :edited WHERE _id = :id";
const SAVED: &str = "SELECT [guests, lines[0].dish, lines[1].dish, seats, coalesce(note, 'none'), tip, due, price / 4,
    photo.len] AS saved FROM orders";

#[derive(Clone, Deserialize, Serialize)]
struct Line {
    #[serde(rename = "_id")]
    id: String,
    dish: String,
}

#[derive(Clone, Deserialize, Serialize)]
struct Order {
    #[serde(rename = "_id")]
    id: String,
    guests: i64,
    lines: Vec<Line>,
    seats: HashMap<String, String>,
    note: Option<String>,
    tip: Option<i64>,
    due: Timestamp,
    price: f64,
    photo: DittoAttachmentToken,
}

#[test]
fn a_save_writes_only_what_differs_between_two_structs() {
    let till = Fixture::open();
    let attach = |bytes: &[u8]| block_on(till.ditto.store().new_attachment_from_bytes(bytes, HashMap::new())).unwrap();
    let (photo, retaken) = (attach(b"1"), attach(b"12"));
    till.run(SCHEMA);
    till.run((INSERT, json!({"photo": photo})));

    let read: Order = till.run("SELECT * FROM orders").get_item(0).unwrap().deserialize_value().unwrap();
    let mut edited = Order { guests: read.guests + 1, note: None, photo: retaken.token(), ..read.clone() };
    edited.lines[0].dish = "tart".to_owned();
    edited.seats.remove("b");

    till.run(COLLEAGUE);
    till.run((SAVE, json!({"read": read, "edited": edited, "id": read.id})));

    assert_eq!(
        till.run(SAVED).get_item(0).unwrap().json_string(),
        r#"{"saved":[8,"tart","tea",{"a":"ann","c":"cy"},"none",3,"2026-03-15T10:30:45Z",2.5,2]}"#
    );
}
