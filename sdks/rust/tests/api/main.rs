//! Tests what only this SDK has. The shared scenarios test the rest.

mod callbacks;
mod device;
mod differential;
mod guides;
mod json;
mod saving;
mod transactions;
mod values;

use std::sync::mpsc::Receiver;
use std::time::Duration;

use ibid::block_on;
use ibid::dql::{IntoQuery, QueryResult};
use ibid::prelude::*;

/// The deadline of everything that must happen.
const LIMIT: Duration = Duration::from_mins(2);

struct Fixture {
    ditto: Ditto,
    root: TempRoot,
}

fn config(root: &TempRoot) -> DittoConfig {
    DittoConfig::default().with_persistence_directory(root.root_path().join("data"))
}

impl Fixture {
    fn open() -> Self {
        let root = TempRoot::new();
        Self { ditto: Ditto::open_sync(config(&root)).unwrap(), root }
    }

    fn run(&self, query: impl IntoQuery) -> QueryResult {
        block_on(self.ditto.store().execute(query)).unwrap()
    }

    fn add(&self, id: &str) {
        self.run(format!("INSERT INTO cars DOCUMENTS ({{'_id': '{id}'}})"));
    }

    fn ids(&self) -> Vec<String> {
        ids(&self.run("SELECT * FROM cars ORDER BY _id"))
    }
}

fn ids(result: &QueryResult) -> Vec<String> {
    result.iter().map(|item| item.value()["_id"].as_str().unwrap().to_owned()).collect()
}

fn next<T>(events: &Receiver<T>) -> T {
    events.recv_timeout(LIMIT).expect("an event should arrive")
}

fn await_event<T>(events: &Receiver<T>, is_wanted: impl Fn(&T) -> bool) -> T {
    std::iter::repeat_with(|| next(events)).find(is_wanted).unwrap()
}

#[test]
fn handles_and_futures_can_move_to_other_threads() {
    fn shared<T: Send + Sync + 'static>() {}
    fn spawnable(_: impl Future + Send + 'static) {}

    shared::<(Ditto, Store, Transaction, QueryResult, DittoAuthenticator, DittoAttachment, DittoError)>();
    shared::<(ibid::store::StoreObserver, ibid::sync::SyncSubscription, PresenceObserver, DittoAttachmentFetcher)>();
    spawnable(async {
        let ditto = Ditto::open(DittoConfig::default()).await?;
        let store = ditto.store();
        let text = "SELECT * FROM cars".to_owned();
        store.execute((&text, serde_json::json!({}))).await?;
        store.transaction(async |transaction| transaction.execute("SELECT * FROM cars").await).await?;
        let attachment = store.new_attachment_from_bytes(b"photo", Default::default()).await?;
        store.attachment(&attachment).await?.data().await?;
        ditto.auth().unwrap().set_expiration_handler(async |ditto: &Ditto, _| drop(ditto.auth()));
        ditto.close_async().await;
        ditto.sync().when_synced_to_server(1).await
    });
}
