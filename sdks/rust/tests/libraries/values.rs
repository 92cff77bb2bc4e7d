//! Holds the types of other libraries to the rule for values.

#[path = "../api/differential.rs"]
mod differential;
#[path = "../api/json.rs"]
mod json;

use std::collections::BTreeMap;

use differential::Bench;
use rust_decimal::Decimal;
use serde::{Deserialize, Serialize};

const TREE: &str = r#"{"z": 12, "rate": 0.1, "whole": 3.0, "tags": ["a", null, true], "none": {}, "empty": []}"#;

#[test]
fn the_trees_of_both_libraries_are_stored_as_they_print() {
    let bench = Bench::open();
    bench.same(serde_json::from_str::<serde_json::Value>(TREE).unwrap());
    bench.same(simd_json::to_owned_value(&mut TREE.as_bytes().to_vec()).unwrap());
    bench.stores::<ibid::Value>(&simd_json::to_borrowed_value(&mut TREE.as_bytes().to_vec()).unwrap(), TREE);
    // This tree holds the private objects of serde_json in place of its floats.
    bench.stores::<ibid::Value>(&serde_json::from_str::<simd_json::OwnedValue>(TREE).unwrap(), TREE);
}

#[test]
fn a_decimal_is_stored_as_its_converter_writes_it_or_rejected() {
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct AsNumber(#[serde(with = "rust_decimal::serde::arbitrary_precision")] Decimal);

    let bench = Bench::open();
    let long: Decimal = "12345678901234567.89".parse().unwrap();
    bench.same(long);
    bench.same(AsNumber("19.99".parse().unwrap()));
    bench.rejects(&AsNumber(long), "", "does not fit into a float");
}

#[test]
fn times_and_ids_are_stored_as_serde_json_writes_them() {
    let bench = Bench::open();
    let time = chrono::DateTime::from_timestamp(1_773_570_645, 123_456_000).unwrap();
    bench.same((time, time.naive_utc(), time.date_naive()));
    bench.same(BTreeMap::from([(time.date_naive(), uuid::Uuid::from_u128(7))]));
    bench.same(BTreeMap::from([(uuid::Uuid::from_u128(7), 1)]));
    assert!(bench.read::<chrono::DateTime<chrono::Utc>>("1773570645000").is_err());
}

#[test]
fn marked_bytes_stay_bytes() {
    let bytes = serde_bytes::ByteBuf::from([0, 255]);
    let row = Bench::open().first(("SELECT :v AS v FROM system:dual", BTreeMap::from([("v", &bytes)]))).unwrap();
    assert_eq!(row.value()["v"].as_bytes(), Some(&bytes[..]));
    assert_eq!(row.deserialize_value::<BTreeMap<String, serde_bytes::ByteBuf>>().unwrap()["v"], bytes);
}
