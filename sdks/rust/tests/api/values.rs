use std::collections::{BTreeMap, HashMap};
use std::net::Ipv4Addr;

use ibid::error::{CoreApiErrorKind, ErrorKind};
use ibid::prelude::*;
use ibid::{Value, block_on};
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::Fixture;

const INSERT: &str = "INSERT INTO cars DOCUMENTS (:car)";

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum Engine {
    Pedals,
    Electric(u8),
    Hybrid(u8, u8),
    Petrol { cylinders: u8 },
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Car {
    _id: String,
    extremes: (i64, u64, f64),
    engines: Vec<Engine>,
    stock: BTreeMap<Engine, char>,
    owner: Option<String>,
    address: Ipv4Addr,
    #[serde(flatten)]
    rest: HashMap<String, bool>,
}

#[test]
fn a_struct_is_stored_as_serde_json_maps_it() {
    let car = Car {
        _id: "a".into(),
        extremes: (i64::MIN, i64::MAX as u64, 1.0),
        engines: vec![Engine::Pedals, Engine::Electric(1), Engine::Hybrid(2, 3), Engine::Petrol { cylinders: 4 }],
        stock: BTreeMap::from([(Engine::Pedals, 'é')]),
        owner: None,
        address: Ipv4Addr::LOCALHOST,
        rest: HashMap::from([("isSold".into(), true)]),
    };
    let fixture = Fixture::open();
    let written = fixture.run((INSERT, HashMap::from([("car", &car)])));
    assert_eq!(written.mutated_document_ids(), [DocumentId::new("a").unwrap()]);

    let item = fixture.run(("SELECT * FROM cars", serde_json::Value::Null)).get_item(0).unwrap();
    assert_eq!(item.deserialize_value::<Car>().unwrap(), car);
    assert_eq!(item.deserialize_value::<serde_json::Value>().unwrap(), json!(car));
    assert_eq!(item.value().as_object().unwrap()["engines"].as_array().unwrap()[1]["Electric"], Value::Integer(1));
}

#[test]
fn fields_accept_the_integers_and_bytes_of_other_languages() {
    #[derive(Deserialize)]
    struct Row<'a> {
        price: f64,
        owned: Vec<u8>,
        borrowed: &'a [u8],
    }

    let fixture = Fixture::open();
    let bytes = Value::Bytes(vec![0, 255]);
    let car = HashMap::from([("price", Value::Integer(3)), ("owned", bytes.clone()), ("borrowed", bytes)]);
    fixture.run((INSERT, HashMap::from([("car", car)])));

    let item = fixture.run("SELECT * FROM cars").get_item(0).unwrap();
    let row: Row<'_> = item.deserialize_value().unwrap();
    assert_eq!((row.price, &row.owned[..], row.borrowed), (3.0, &[0, 255][..], &[0, 255][..]));
}

#[test]
fn errors_of_values_name_the_field() {
    let fixture = Fixture::open();
    let too_wide = json!({"car": {"miles": i64::MAX as u64 + 1}});
    let error = block_on(fixture.ditto.store().execute((INSERT, too_wide))).unwrap_err();
    assert_eq!(error.kind(), ErrorKind::CoreApi(CoreApiErrorKind::DqlInvalidQueryArgs));
    assert!(error.to_string().contains("car.miles`, 9223372036854775808 does not fit"), "{error}");

    fixture.run((INSERT, json!({"car": {"_id": "a", "extremes": [1, 2, 3, 4]}})));
    let error = fixture.run("SELECT * FROM cars").get_item(0).unwrap().deserialize_value::<Car>().unwrap_err();
    assert_eq!(error.code(), "validation/type-mismatch");
    assert_eq!(
        error.to_string(),
        "The document a is no api::values::Car: in the field `extremes`, the value has more entries than its type"
    );
}

#[test]
fn every_error_code_has_a_kind_of_its_category() {
    let table = std::fs::read_to_string("../../hosts/native/error-codes.tsv").unwrap();
    for row in table.lines().skip(1) {
        let [code, category, ..] = row.split('\t').collect::<Vec<_>>()[..] else { panic!("{row} is no row") };
        let error: DittoError = serde_json::from_value(json!({"code": code, "message": ""})).unwrap();
        let kind = format!("{:?}", error.kind());
        let names = match category {
            "Activation" => vec!["License"],
            "Store" => vec!["Store", "Dql", "Query", "Locked", "Released"],
            "Unknown" => vec!["Internal"],
            "Validation" => vec!["InvalidInput"],
            same => vec![same],
        };
        assert!(names.iter().any(|name| kind.contains(name)), "{code} has the kind {kind}");
    }
}

#[test]
fn an_attachment_is_read_in_parts_and_has_a_path_until_the_database_closes() {
    #[derive(Deserialize)]
    struct Photo {
        image: DittoAttachmentToken,
    }

    let fixture = Fixture::open();
    let store = fixture.ditto.store();
    let content = [vec![1; 4 << 20], vec![2]].concat();
    let added = block_on(store.new_attachment_from_bytes(&content, HashMap::new())).unwrap();
    fixture.run(("INSERT INTO COLLECTION cars (image ATTACHMENT) DOCUMENTS (:car)", json!({"car": {"image": added}})));
    let row = fixture.run("SELECT * FROM COLLECTION cars (image ATTACHMENT)").get_item(0).unwrap();

    let fetched = block_on(store.attachment(row.deserialize_value::<Photo>().unwrap().image)).unwrap();
    assert!(block_on(fetched.data()).unwrap() == content);
    let path = fetched.path();
    assert_eq!(added.path(), path);
    drop((added, fetched));
    assert!(std::fs::read(&path).unwrap() == content);
    let links = std::os::unix::fs::MetadataExt::nlink(&path.metadata().unwrap());
    assert_eq!(links, 0, "a kill would leave the copy on the disk");
    fixture.ditto.close();
    assert!(!path.exists());
}

#[test]
fn a_timestamp_reads_the_text_of_javascript_and_nothing_else() {
    use serde_json::{from_value, json};
    use std::time::{Duration, SystemTime, UNIX_EPOCH};

    let read = |text: &str| from_value::<ibid::Timestamp>(json!(text));
    for text in ["0000-01-01T00:00:00.000Z", "2000-02-29T23:59:59.999Z", "9999-12-31T23:59:59.999Z"] {
        assert_eq!(json!(read(text).unwrap()), text);
    }
    assert_eq!(
        SystemTime::from(read("2023-11-14T22:13:20Z").unwrap()),
        UNIX_EPOCH + Duration::from_secs(1_700_000_000)
    );
    for text in ["2100-02-29T00:00:00.000Z", "2026-03-15T10:30:45.123456Z", "2026-03-15", "é"] {
        assert!(read(text).is_err(), "{text}");
    }
}
