use std::net::TcpListener;
use std::sync::mpsc::channel;

use ibid::block_on;
use ibid::prelude::*;
use ibid::small_peer_info::DittoSmallPeerInfoSyncScope;
use ibid::transport::{ConditionSource, TransportCondition};
use serde_json::json;

use crate::{Fixture, await_event, config, next};

#[test]
fn the_transports_start_with_the_defaults_of_this_crate_and_report_a_busy_port() {
    let fixture = Fixture::open();
    let ditto = &fixture.ditto;
    let mut expected = TransportConfig::new();
    expected.enable_all_peer_to_peer();
    assert_eq!(ditto.transport_config(), expected);
    let invalid = ditto.try_update_transport_config(|config| config.peer_to_peer.bluetooth_le.mtu_request = 0);
    assert_eq!(invalid.unwrap_err().code(), "validation/invalid");

    let (sender, conditions) = channel();
    let _observer = ditto.observe_transport_conditions(move |source, condition| {
        sender.send((source, condition)).ok();
    });
    ditto.set_transport_config(TransportConfig::new());
    ditto.sync().start().unwrap();
    let busy = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = busy.local_addr().unwrap().port();
    ditto.update_transport_config(|config| {
        config.listen.tcp = TcpListenConfig { enabled: true, interface_ip: "127.0.0.1".into(), port };
    });
    await_event(&conditions, |event| *event == (ConditionSource::Tcp, TransportCondition::TcpListenFailure));
}

#[test]
fn a_closed_database_can_be_encrypted_and_deleted() {
    let Fixture { ditto, root } = Fixture::open();
    block_on(ditto.store().execute("INSERT INTO cars DOCUMENTS ({'_id': 'a'})")).unwrap();
    assert_eq!(Ditto::delete_store(&config(&root)).unwrap_err().code(), "store/persistence-directory-locked");
    drop(ditto);

    Ditto::change_encryption_key(&config(&root), [7; 32]).unwrap();
    assert_eq!(Ditto::open_sync(config(&root)).unwrap_err().code(), "encryption/key-required");
    let encrypted = config(&root).with_encryption_key([7; 32]);
    assert!(!format!("{encrypted:?}").contains("7, 7"));
    let count = |config| {
        block_on(Ditto::open_sync(config).unwrap().store().execute("SELECT * FROM cars")).unwrap().item_count()
    };
    assert_eq!(count(encrypted), 1);

    Ditto::delete_store(&config(&root)).unwrap();
    assert_eq!(count(config(&root)), 0);
}

#[test]
fn documents_outlast_a_trim_of_the_memory_and_an_asynchronous_close() {
    let fixture = Fixture::open();
    fixture.add("a");
    Ditto::trim_memory().unwrap();
    assert_eq!(fixture.ids(), ["a"]);

    block_on(fixture.ditto.close_async());
    assert_eq!(block_on(fixture.ditto.store().execute("SELECT * FROM cars")).unwrap_err().code(), "store/closed");
    let reopened = Ditto::open_sync(config(&fixture.root)).unwrap();
    assert_eq!(block_on(reopened.store().execute("SELECT * FROM cars")).unwrap().item_count(), 1);
}

#[test]
fn the_device_describes_itself() {
    let fixture = Fixture::open();
    let ditto = &fixture.ditto;
    ditto.set_device_name("till 1");
    assert_eq!(ditto.device_name(), "till 1");
    assert_eq!(ditto.absolute_persistence_directory(), fixture.root.root_path().join("data"));
    assert!(ditto.auth().is_none());

    let info = ditto.small_peer_info();
    info.set_metadata(&json!({"shop": 7})).unwrap();
    info.set_sync_scope(DittoSmallPeerInfoSyncScope::LocalPeerOnly);
    assert_eq!(info.metadata_json_string(), r#"{"shop":7}"#);
    assert_eq!(info.sync_scope(), DittoSmallPeerInfoSyncScope::LocalPeerOnly);

    let (sender, items) = channel();
    let _observer = ditto.disk_usage().observe(move |item| drop(sender.send(item)));
    assert!(next(&items).size_in_bytes > 0);
    assert!(ditto.disk_usage().item().children.unwrap().iter().any(|item| item.fs_type == FileSystemType::File));

    let export = fixture.root.root_path().join("log.gz");
    assert_eq!(block_on(DittoLogger::export_to_file(&export)).unwrap(), export.metadata().unwrap().len());
    assert_eq!(Ditto::set_heap_limit(123 << 20).unwrap_err().code(), "validation/invalid");
}
