//! Holds the types of `serde`, `serde_json` and the standard library to the rule for values. `tests/libraries` runs
//! these tests again, with the options of `serde_json`.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, UNIX_EPOCH};

use ibid::{Timestamp, Value};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::json;
use serde_json::value::RawValue;

use crate::differential::Bench;

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Size {
    ExtraLarge,
    Inches(u64),
    Box { depth: u64 },
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind")]
enum Animal {
    Dog { legs: u8, weight: f64 },
    Fish,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "t", content = "c")]
enum Adjacent {
    Pair(i32, String),
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
enum Untagged {
    Count(u32),
    Name(String),
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Flat<T> {
    name: String,
    #[serde(flatten)]
    rest: T,
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Id(u16);

/// An app's own converter, which stores cents as a decimal in a string.
#[derive(Debug, PartialEq)]
struct Cents(u32);

impl Serialize for Cents {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{}.{:02}", self.0 / 100, self.0 % 100))
    }
}

impl<'de> Deserialize<'de> for Cents {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.replace('.', "").parse().map(Self).map_err(serde::de::Error::custom)
    }
}

fn raw(json: &str) -> Box<RawValue> {
    RawValue::from_string(json.to_owned()).unwrap()
}

#[test]
fn values_are_stored_as_serde_json_writes_them() {
    let bench = Bench::open();
    bench.same((i64::MIN, i64::MAX as u64, 7_i128, 2.0, 19.99, 'é', true, "it's \"\\".to_owned()));
    bench.same(None::<u8>);
    bench.same(Some(Id(7)));
    bench.same(vec![Size::ExtraLarge, Size::Inches(3), Size::Box { depth: 4 }]);
    bench.same(Animal::Dog { legs: 4, weight: 9.0 });
    bench.same(Flat { name: "a".into(), rest: Animal::Fish });
    bench.same((Adjacent::Pair(1, "a".into()), Untagged::Count(1), Untagged::Name("a".into())));
    bench.same(Cents(1999));
    bench.same((Duration::from_millis(1500), std::net::Ipv4Addr::LOCALHOST, BTreeSet::from([1_u8, 2]), 1..3));
    bench.same(Timestamp::truncate(UNIX_EPOCH + Duration::from_millis(1_773_570_645_120)));
    bench.same(json!(12));
    bench.same(json!({"price": 12, "rate": 0.1, "whole": 3.0, "tags": ["a", null], "none": {}, "empty": []}));
}

#[test]
fn keys_are_spelled_as_by_serde_json() {
    let bench = Bench::open();
    bench.same(BTreeMap::from([(-1, 'a'), (10, 'b')]));
    bench.same((BTreeMap::from([(u128::MAX, 1)]), BTreeMap::from([(true, 1)]), BTreeMap::from([(Some(Id(7)), 1)])));
    bench.same((BTreeMap::from([(Size::ExtraLarge, 1)]), BTreeMap::from([('c', 1)])));
    bench.rejects(&BTreeMap::from([((1, 2), 3)]), "", "key must be a string");
    bench.rejects(&BTreeMap::from([(5, Size::Box { depth: u64::MAX })]), ".5.box.depth", "does not fit");
    assert!(bench.read::<BTreeMap<u8, u8>>("{'1': 1, '01': 2}").unwrap_err().to_string().contains("\"01\""));
}

#[test]
fn a_flattened_map_may_repeat_a_field_only_with_its_value() {
    let bench = Bench::open();
    let named = |name| Flat { name: "a".into(), rest: BTreeMap::from([("name", name)]) };
    bench.stores::<Value>(&named("a"), r#"{"name":"a"}"#);
    bench.rejects(&named("b"), ".name", "two keys");
    assert!(bench.ditto.presence().set_peer_metadata(&named("b")).unwrap_err().to_string().contains("two keys"));
}

#[test]
fn bytes_and_times_are_read_into_flattened_fields() {
    let bench = Bench::open();
    let bytes = Flat { name: "a".into(), rest: BTreeMap::from([("v".to_owned(), Value::Bytes(vec![0, 255]))]) };
    let row = bench.first(("SELECT :name AS name, :v AS v FROM system:dual", &bytes)).unwrap();
    assert_eq!(bytes, row.deserialize_value().unwrap());
    bench.same(Flat { name: "a".into(), rest: BTreeMap::from([("at".to_owned(), Timestamp::now())]) });
}

#[test]
fn raw_json_is_stored_as_its_value_or_rejected() {
    let bench = Bench::open();
    let read: Box<RawValue> =
        bench.stores(&raw(r#"{ "b": [1, 2.0, null], "a": "\u00e9" }"#), r#"{"a":"é","b":[1,2.0,null]}"#);
    assert_eq!(read.get(), r#"{"a":"é","b":[1,2.0,null]}"#);
    let exact = "[9223372036854775807, 1.10, 1E2, 0.10000000000000001, 5e-324, 5.684341886080802e-14, 0.0, true]";
    bench.stores::<Value>(&raw(exact), exact);

    bench.rejects(&raw(r#"{"n": [9223372036854775808]}"#), ".n[0]", "does not fit into a signed integer");
    for inexact in ["12345678901234567.89", "1e400", "1e-400"] {
        bench.rejects(&raw(inexact), "", "does not fit into a float");
    }
    bench.rejects(&Flat { name: "a".into(), rest: raw("{}") }, "", "cannot be flattened");
    bench.rejects(&raw(&format!("{}{}", "[".repeat(999), "]".repeat(999))), &"[0]".repeat(129), "nested too deeply");
}

#[test]
fn a_number_of_arbitrary_precision_is_a_number_in_every_tree() {
    let private = BTreeMap::from([("$serde_json::private::Number", "19.99")]);
    assert_eq!(Bench::open().stores::<f64>(&private, "19.99"), 19.99);
    let parsed: Value = serde_json::from_str("[19.99, 12]").unwrap();
    assert_eq!(parsed, Value::Array(vec![Value::Float(19.99), Value::Integer(12)]));
}

#[test]
fn what_version_0_4_0_has_damaged_is_read_and_repaired() {
    #[derive(Deserialize)]
    struct Car {
        price: u32,
        extras: Box<RawValue>,
    }

    let bench = Bench::open();
    for id in ["saved", "updated"] {
        bench.first(format!(
            "INSERT INTO cars DOCUMENTS ({{'_id': '{id}', 'price': {{'$serde_json::private::Number': '12'}}, \
             'extras': {{'$serde_json::private::RawValue': '{{\"roof\":1}}'}}}})"
        ));
    }
    let damaged = "SELECT * FROM cars WHERE contains(serialize_json(cars), '$serde_json::private::') ORDER BY _id";
    let row = bench.first(damaged).unwrap();
    let car: Car = row.deserialize_value().unwrap();
    assert_eq!((car.price, car.extras.get()), (12, r#"{"roof":1}"#));

    bench.first((
        "INSERT INTO cars DOCUMENTS (:car) ON ID CONFLICT DO UPDATE",
        BTreeMap::from([("car", &*row.value())]),
    ));
    bench.first(
        "UPDATE cars SET price = deserialize_json(price.`$serde_json::private::Number`) \
         WHERE price.`$serde_json::private::Number` IS NOT MISSING",
    );
    bench.first(
        "UPDATE cars SET extras = deserialize_json(extras.`$serde_json::private::RawValue`) \
         WHERE extras.`$serde_json::private::RawValue` IS NOT MISSING",
    );
    let repaired = bench.first("SELECT COUNT(*) AS n FROM cars WHERE price = 12 AND extras.roof = 1").unwrap();
    assert_eq!(repaired.json_string(), r#"{"n":2}"#);
    // An object merges with the stored one, so its private field stays.
    bench.first("UPDATE cars UNSET extras.`$serde_json::private::RawValue`");
    assert!(bench.first(damaged).is_none());
}

#[test]
fn a_whole_float_reads_into_every_integer_that_holds_it() {
    let bench = Bench::open();
    let all = "[-128.0, 2.0, 3.0, -9223372036854775808.0, -1e30, 255.0, 2.0, 3.0, 1e19, 3e38]";
    assert_eq!(
        bench.read::<(i8, i16, i32, i64, i128, u8, u16, u32, u64, u128)>(all).unwrap(),
        (-128, 2, 3, i64::MIN, -1e30 as i128, 255, 2, 3, 1e19 as u64, 3e38 as u128)
    );
    let dog = bench.read::<Flat<Animal>>("{'name': 'a', 'kind': 'Dog', 'legs': 4.0, 'weight': 9.0}").unwrap();
    assert_eq!(dog.rest, Animal::Dog { legs: 4, weight: 9.0 });
    assert_eq!(bench.read::<Untagged>("3.0").unwrap(), Untagged::Count(3));
    assert_eq!(bench.read::<(u8, Value)>("[1.0, 1.0]").unwrap(), (1, Value::Float(1.0)));
    bench.ditto.presence().set_peer_metadata(&json!({"n": 3.0})).unwrap();
    assert_eq!(bench.ditto.presence().peer_metadata_serde::<BTreeMap<String, u8>>().unwrap()["n"], 3);

    for misfit in ["1.5", "256.0", "-1.0"] {
        let error = bench.read::<Vec<u8>>(&format!("[0, {misfit}]")).unwrap_err();
        assert!(error.to_string().contains("`v[1]`"), "{error}");
    }
    assert!(bench.read::<i64>("9223372036854775808.0").is_err());
    assert!(bench.read::<u128>("1e39").is_err());
}

#[test]
fn the_deliberate_differences_from_serde_json() {
    let bench = Bench::open();
    // A float of 32 bits keeps its exact value, where serde_json prints 0.1.
    assert_eq!(bench.stores::<f32>(&0.1_f32, "0.10000000149011612"), 0.1);
    // Bytes stay bytes, where serde_json writes an array.
    let bytes = BTreeMap::from([("v", Value::Bytes(vec![1]))]);
    assert_eq!(
        bench.first(("SELECT type(:v) AS t FROM system:dual", bytes)).unwrap().json_string(),
        r#"{"t":"binary"}"#
    );
    // An integer has 64 bits with a sign.
    bench.rejects(&u64::MAX, "", "does not fit");
    bench.rejects(&json!(u64::MAX), "", "does not fit");
    // An instant is sortable text, and no integer has a unit.
    bench.rejects(&UNIX_EPOCH, "", "use ibid::Timestamp");
    assert!(bench.read::<Timestamp>("1773570645000").is_err());
}
