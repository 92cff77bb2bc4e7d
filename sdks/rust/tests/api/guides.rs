//! The calls that Ditto's guides on sync scopes and on the sync status show.

use std::net::TcpListener;
use std::sync::mpsc::channel;

use ibid::dql::QueryResult;
use ibid::prelude::*;

use crate::{Fixture, await_event};

fn open_offline() -> Fixture {
    let fixture = Fixture::open();
    fixture.ditto.set_transport_config(TransportConfig::new());
    fixture
}

fn describe_peers(result: &QueryResult) -> Vec<String> {
    let mut peers = Vec::new();
    for item in result.iter() {
        if let Some(peer) = item.value().as_object() {
            let documents = peer.get("documents").and_then(|documents| documents.as_object()).unwrap();
            let status = documents.get("sync_session_status").and_then(|status| status.as_str()).unwrap_or("Unknown");
            peers.push(format!("{}: {status}", peer.get("_id").and_then(|id| id.as_str()).unwrap_or("")));
        }
    }
    peers
}

#[test]
fn a_sync_scope_is_set_before_the_start() {
    #[derive(serde::Serialize)]
    struct Args {
        #[serde(rename = "syncScopes")]
        sync_scopes: SyncScopes,
    }
    #[derive(serde::Serialize)]
    struct SyncScopes {
        local_mesh_orders: String,
    }

    let fixture = open_offline();
    let args = Args { sync_scopes: SyncScopes { local_mesh_orders: "SmallPeersOnly".to_string() } };
    fixture.run(("ALTER SYSTEM SET USER_COLLECTION_SYNC_SCOPES = :syncScopes", args));
    fixture.ditto.sync().start().unwrap();

    let shown = fixture.run("SHOW USER_COLLECTION_SYNC_SCOPES").get_item(0).unwrap().json_string();
    assert_eq!(shown, r#"{"user_collection_sync_scopes":{"local_mesh_orders":"SmallPeersOnly"}}"#);
}

#[test]
fn the_sync_status_is_read_and_observed() {
    let (hub, till) = (open_offline(), open_offline());
    let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
    hub.ditto.update_transport_config(|config| {
        config.listen.tcp = TcpListenConfig { enabled: true, interface_ip: "127.0.0.1".into(), port };
    });
    till.ditto.update_transport_config(|config| config.connect.tcp_servers = [format!("127.0.0.1:{port}")].into());
    hub.ditto.sync().start().unwrap();
    till.ditto.sync().start().unwrap();

    let expected = [format!("{}: Connected", hub.ditto.presence().graph().local_peer.peer_key)];
    let (sender, observed) = channel();
    let on_change = move |result| drop(sender.send(describe_peers(&result)));
    let _observer = till.ditto.store().register_observer("SELECT * FROM system:data_sync_info", on_change).unwrap();
    await_event(&observed, |peers| *peers == expected);
    assert_eq!(describe_peers(&till.run(("SELECT * FROM system:data_sync_info", serde_json::Value::Null))), expected);
}

#[test]
fn a_mutation_has_a_commit_id() {
    let fixture = Fixture::open();
    let earlier = fixture.run("INSERT INTO cars DOCUMENTS ({'_id': '123'})").commit_id().unwrap();
    let result = fixture.run(("UPDATE cars SET color = 'blue' WHERE _id = '123'", serde_json::Value::Null));
    assert!(result.commit_id() > Some(earlier));
}
