//! Turns the commands of the shared scenarios into calls of the public API. `sdks/scenarios` describes the protocol.

use std::collections::{BTreeMap, HashMap};
use std::future::poll_fn;
use std::pin::pin;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, mpsc};
use std::task::{Poll, Waker};
use std::time::{Duration, UNIX_EPOCH};
use std::{io, thread};

use ibid::dql::QueryResult;
use ibid::prelude::*;
use ibid::presence::Peer;
use ibid::store::SignalNext;
use ibid::{Object, Timestamp, Value, block_on};
use serde_json::{Value as Json, json};

static DATABASES: Mutex<BTreeMap<u64, Arc<Ditto>>> = Mutex::new(BTreeMap::new());
static ATTACHMENTS: Mutex<BTreeMap<u64, DittoAttachment>> = Mutex::new(BTreeMap::new());
static SIGNALS: Mutex<BTreeMap<u64, SignalNext>> = Mutex::new(BTreeMap::new());
static CANCELS: Mutex<BTreeMap<u64, Arc<dyn Fn() + Send + Sync>>> = Mutex::new(BTreeMap::new());
static STREAMS: Mutex<BTreeMap<u64, String>> = Mutex::new(BTreeMap::new());

/// A flag for which one future waits.
#[derive(Default)]
struct Flag(Mutex<(bool, Option<Waker>)>);

impl Flag {
    fn set(&self) {
        let mut state = self.0.lock().unwrap();
        state.0 = true;
        state.1.take().into_iter().for_each(Waker::wake);
    }

    /// Drops the future once the flag is set, as `select!` would. Setting it waits for a poll that has begun.
    async fn or<T>(&self, future: impl Future<Output = T>) -> Option<T> {
        let mut future = pin!(future);
        poll_fn(|context| {
            let mut state = self.0.lock().unwrap();
            state.1 = Some(context.waker().clone());
            if state.0 { Poll::Ready(None) } else { future.as_mut().poll(context).map(Some) }
        })
        .await
    }
}

struct Failure {
    code: String,
    message: String,
}

impl Failure {
    fn new(code: &str, message: impl ToString) -> Self {
        Self { code: code.to_owned(), message: message.to_string() }
    }
}

impl From<DittoError> for Failure {
    fn from(error: DittoError) -> Self {
        Self::new(error.code(), &error)
    }
}

type Answer = Result<Json, Failure>;

fn main() -> io::Result<()> {
    for line in io::stdin().lines() {
        let command = Command(serde_json::from_str(&line?)?);
        thread::spawn(move || {
            let answer = std::panic::catch_unwind(|| block_on(command.run(None)));
            command.answer(answer.unwrap_or_else(|_| Err(Failure::new("driver", "the driver has panicked"))));
        });
    }
    let databases = std::mem::take(&mut *DATABASES.lock().unwrap());
    databases.values().for_each(|ditto| ditto.close());
    Ok(())
}

fn emit(id: u64, event: Json) {
    println!("{}", json!({"id": id, "event": event}));
}

struct Command(Json);

impl Command {
    fn number(&self, name: &str) -> u64 {
        self.0[name].as_u64().expect(name)
    }

    fn text(&self, name: &str) -> &str {
        self.0[name].as_str().expect(name)
    }

    fn get<T: serde::de::DeserializeOwned>(&self, name: &str) -> T {
        serde_json::from_value(self.0[name].clone()).expect(name)
    }

    fn ditto(&self) -> Arc<Ditto> {
        DATABASES.lock().unwrap()[&self.number("db")].clone()
    }

    fn auth(&self) -> Result<DittoAuthenticator, Failure> {
        self.ditto().auth().ok_or_else(|| Failure::new("driver", "the database has no server"))
    }

    fn query(&self) -> (&str, Argument) {
        (self.text("query"), from_notation(&self.0["args"]))
    }

    fn on_cancel(&self, cancel: impl Fn() + Send + Sync + 'static) {
        CANCELS.lock().unwrap().insert(self.number("id"), Arc::new(cancel));
    }

    /// Returns a flag, and lets `keep` store the function that sets it.
    fn flag(&self, keep: impl FnOnce(Box<dyn Fn() + Send + Sync>)) -> Arc<Flag> {
        let flag = Arc::new(Flag::default());
        let lent = flag.clone();
        keep(Box::new(move || lent.set()));
        flag
    }

    fn answer(&self, answer: Answer) {
        let id = self.number("id");
        match answer {
            Ok(value) => println!("{}", json!({"id": id, "ok": value})),
            Err(Failure { code, message }) => {
                println!("{}", json!({"id": id, "error": {"code": code, "message": message}}))
            }
        }
    }

    async fn run(&self, transaction: Option<&Transaction>) -> Answer {
        let id = self.0["id"].as_u64().unwrap_or_default();
        match self.text("op") {
            "open" => self.open().await?,
            "close" => self.ditto().close_async().await,
            "execute" => {
                return Ok(describe(&match transaction.filter(|_| self.get("inTransaction")) {
                    Some(transaction) => transaction.execute(self.query()).await?,
                    None => self.ditto().store().execute(self.query()).await?,
                }));
            }
            "resave" => {
                let arguments = HashMap::from([("doc", self.first_row().await?)]);
                return Ok(describe(&self.ditto().store().execute((self.text("statement"), arguments)).await?));
            }
            "transaction" => {
                let cancelled = self.flag(|cancel| self.on_cancel(cancel));
                // A thread that blocks in `block_on` has no other duty, whether it serves a user interface or not.
                if self.0["cancellable"] == true || self.0["blocksUi"] == true {
                    emit(id, Json::Null);
                }
                cancelled.or(self.transaction()).await.ok_or_else(|| Failure::new("cancelled", "it was dropped"))??;
            }
            "wait" => {
                let signalled = self.flag(|signal| drop(SIGNALS.lock().unwrap().insert(id, Box::new(signal))));
                emit(id, Json::Null);
                signalled.or(std::future::pending::<()>()).await;
            }
            "stream" => drop(STREAMS.lock().unwrap().insert(id, self.text("query").to_owned())),
            "listen" => {
                // An app pulls results through an observer with a signal.
                let query = STREAMS.lock().unwrap()[&self.number("target")].clone();
                Command(json!({"id": id, "db": self.0["db"], "query": query, "args": {}, "manual": true}))
                    .observe(id)?;
            }
            "observe" => self.observe(id)?,
            "observeOnce" => {
                let (sender, results) = mpsc::channel();
                let observer =
                    self.ditto().store().register_observer(self.query(), move |result| drop(sender.send(result)))?;
                let first = results.recv().map_err(|_| Failure::new("store/closed", "the handler was dropped"))?;
                observer.cancel();
                return Ok(json!({"rows": rows(&first)}));
            }
            "signal" => {
                let signal = SIGNALS.lock().unwrap().remove(&self.number("target"));
                signal.into_iter().for_each(|signal| signal());
            }
            "cancel" => {
                let cancel = CANCELS.lock().unwrap()[&self.number("target")].clone();
                cancel();
            }
            "subscribe" => {
                let ditto = self.ditto();
                let subscription = match self.get("priority") {
                    Some(priority) => {
                        let options = SyncSubscriptionOptions { priority };
                        ditto.sync().register_subscription_with_options(self.query(), options)?
                    }
                    None => ditto.sync().register_subscription(self.query())?,
                };
                self.on_cancel(move || subscription.cancel());
            }
            "transports" => self.ditto().try_update_transport_config(|config| {
                let port: Option<u16> = self.get("listen");
                config.peer_to_peer.lan.enabled = self.get("lan");
                config.listen.tcp = TcpListenConfig {
                    enabled: port.is_some(),
                    interface_ip: "127.0.0.1".to_owned(),
                    port: port.unwrap_or(config.listen.tcp.port),
                };
                config.connect.tcp_servers = self.get("connect");
            })?,
            "sync" if self.get("active") => self.ditto().sync().start()?,
            "sync" => self.ditto().sync().stop(),
            "awaitComplete" => self.ditto().sync().when_subscriptions_complete().await?,
            "awaitSynced" => self.ditto().sync().when_synced_to_server(self.number("commit")).await?,
            "login" => {
                let login = self.auth()?.login_async(self.text("token"), self.text("provider")).await?;
                return Ok(json!({"clientInfo": login.feedback.map(|info| info.to_string())}));
            }
            "onExpiration" => self.auth()?.set_expiration_handler(Logins {
                id,
                tokens: self.get("tokens"),
                provider: self.get("provider"),
                calls: AtomicUsize::new(0),
            }),
            "logout" => self.auth()?.logout(drop)?,
            "remember" => self.auth()?.remember(self.text("secret")).await?,
            "lock" => self.auth()?.lock()?,
            "switchTo" => self.auth()?.switch_to(self.text("user"), self.text("secret")).await?,
            "remembered" => return Ok(json!({"users": self.auth()?.remembered_users()?})),
            "status" => {
                let user = self.ditto().auth().and_then(|auth| auth.user_id());
                return Ok(json!({"userID": user, "isSyncActive": self.ditto().sync().is_active()}));
            }
            "attach" => {
                let attachment = self.ditto().store().new_attachment(self.text("path"), self.get("metadata")).await?;
                let answer = json!({"id": attachment.id(), "len": attachment.len()});
                ATTACHMENTS.lock().unwrap().insert(id, attachment);
                return Ok(answer);
            }
            "fetch" => self.fetch(id).await?,
            "describe" => {
                self.ditto().set_device_name(self.text("name"));
                self.ditto().presence().set_peer_metadata(&self.0["metadata"])?;
            }
            "presence" => {
                let observer = self.ditto().presence().register_observer(move |graph| {
                    let remote: Vec<_> = graph.remote_peers.iter().map(peer).collect();
                    emit(id, json!({"local": peer(&graph.local_peer), "remote": remote}));
                })?;
                self.on_cancel(move || observer.cancel());
            }
            "repeat" => {
                let command = Command(self.0["command"].clone());
                for _ in 0..self.number("times") {
                    Box::pin(command.run(transaction)).await?;
                }
            }
            other => return Err(Failure::new("driver", format_args!("unknown command {other}"))),
        }
        Ok(Json::Null)
    }

    async fn open(&self) -> Result<(), Failure> {
        let connect = match self.0["url"].as_str() {
            Some(url) => {
                DittoConfigConnect::Server { url: url.parse().map_err(|cause| Failure::new("driver", cause))? }
            }
            None => DittoConfigConnect::SmallPeersOnly { private_key: self.0["privateKey"].as_str().map(Into::into) },
        };
        let mut config =
            DittoConfig::new(self.text("databaseID"), connect).with_persistence_directory(self.text("directory"));
        if let Some(file) = self.0["caFile"].as_str() {
            config = config.with_server_ca_file(file);
        }
        if let Some(key) = self.0["encryptionKey"].as_str() {
            config = config.with_encryption_key(from_hex(key).try_into().expect("a key has 32 bytes"));
        }
        let ditto = Ditto::open(config).await?;
        ditto.try_update_transport_config(|config| *config = TransportConfig::new())?;
        DATABASES.lock().unwrap().insert(self.number("id"), Arc::new(ditto));
        Ok(())
    }

    async fn first_row(&self) -> Result<Object, Failure> {
        let item = self.ditto().store().execute(self.text("query")).await?.get_item(0);
        Ok(Object::clone(&item.ok_or_else(|| Failure::new("driver", "the query has no row"))?.value()))
    }

    async fn transaction(&self) -> Result<(), Failure> {
        let options = CreateTransactionOptions { hint: None, is_read_only: self.get("readOnly") };
        let body = async |transaction: &Transaction| {
            for step in self.get::<Vec<Json>>("steps").into_iter().map(Command) {
                step.answer(Box::pin(step.run(Some(transaction))).await);
            }
            match self.text("end") {
                "commit" => Ok(TransactionCompletionAction::Commit),
                "rollback" => Ok(TransactionCompletionAction::Rollback),
                _ => Err(Failure::new("app", "the app has failed")),
            }
        };
        self.ditto().store().transaction_with_options(options, body).await.map(drop)
    }

    fn observe(&self, id: u64) -> Result<(), Failure> {
        let store = self.ditto().store().clone();
        let report = move |result| emit(id, json!({"rows": rows(&result)}));
        let observer = if self.get("manual") {
            store.register_observer_with_signal_next(self.query(), move |result, signal| {
                SIGNALS.lock().unwrap().insert(id, signal);
                report(result);
            })?
        } else {
            store.register_observer(self.query(), report)?
        };
        self.on_cancel(move || observer.cancel());
        Ok(())
    }

    async fn fetch(&self, id: u64) -> Result<(), Failure> {
        let (row, path) = (self.first_row().await?, self.text("path").to_owned());
        let describe = move |event| match event {
            DittoAttachmentFetchEvent::Progress { downloaded_bytes, total_bytes } => {
                Ok(json!({"type": "progress", "downloaded": downloaded_bytes, "total": total_bytes}))
            }
            DittoAttachmentFetchEvent::Completed { attachment } => block_on(attachment.copy_to_path(&path))
                .map(|()| json!({"type": "completed", "metadata": attachment.metadata()})),
            DittoAttachmentFetchEvent::Deleted => Ok(json!({"type": "deleted"})),
        };
        let fetcher = self.ditto().store().fetch_attachment_with_errors(row.get(self.text("field")), move |event| {
            emit(id, event.and_then(&describe).unwrap_or_else(|error| json!({"type": "failed", "code": error.code()})));
        })?;
        self.on_cancel(move || fetcher.cancel());
        Ok(())
    }
}

struct Logins {
    id: u64,
    tokens: Vec<String>,
    provider: String,
    calls: AtomicUsize,
}

impl DittoAuthExpirationHandler for Logins {
    async fn on_expiration(&self, ditto: &Ditto, left: Duration) {
        let token = self.tokens.get(self.calls.fetch_add(1, Ordering::Relaxed)).or(self.tokens.last());
        let error = token.and_then(|token| ditto.auth().unwrap().login(token, &self.provider).err());
        emit(self.id, json!({"secondsLeft": left.as_secs_f64(), "error": error.as_ref().map(DittoError::code)}));
    }
}

fn peer(peer: &Peer) -> Json {
    json!({
        "key": peer.peer_key,
        "name": peer.device_name,
        "metadata": peer.peer_metadata,
        "isConnectedToServer": peer.is_connected_to_ditto_server,
    })
}

fn describe(result: &QueryResult) -> Json {
    let texts: Json = result.iter().map(|item| item.json_string()).collect();
    let ids: Json = result.mutated_document_ids().iter().map(|id| to_notation(&id.value())).collect();
    json!({"rows": rows(result), "json": texts, "ids": ids, "commit": result.commit_id()})
}

fn rows(result: &QueryResult) -> Json {
    result.iter().map(|item| object_to_notation(&item.value())).collect()
}

fn object_to_notation(object: &Object) -> Json {
    object.iter().map(|(name, value)| (name, to_notation(value))).collect()
}

fn to_notation(value: &Value) -> Json {
    match value {
        Value::Integer(integer) => json!({"$int": integer.to_string()}),
        Value::Float(float) => json!({"$float": format!("{:016x}", float.to_bits())}),
        Value::Bytes(bytes) => json!({"$bytes": bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>()}),
        Value::Array(elements) => elements.iter().map(to_notation).collect(),
        Value::Object(object) => object_to_notation(object),
        plain => json!(plain),
    }
}

/// A value of one of the types that an app would pass.
#[derive(serde::Serialize)]
#[serde(untagged)]
enum Argument {
    Value(Value),
    Float32(f32),
    Wide(u128),
    Instant(Timestamp),
    Array(Vec<Argument>),
    Object(BTreeMap<String, Argument>),
}

fn from_notation(json: &Json) -> Argument {
    if let Some(digits) = json["$int"].as_str() {
        Argument::Value(Value::Integer(digits.parse().unwrap()))
    } else if let Some(bits) = json["$float"].as_str() {
        Argument::Value(Value::Float(f64::from_bits(u64::from_str_radix(bits, 16).unwrap())))
    } else if let Some(hex) = json["$bytes"].as_str() {
        Argument::Value(Value::Bytes(from_hex(hex)))
    } else if let Some(digits) = json["$float32"].as_str() {
        Argument::Float32(digits.parse().unwrap())
    } else if let Some(digits) = json["$wide"].as_str() {
        Argument::Wide(digits.parse().unwrap())
    } else if let Some(micros) = json["$instant"].as_str() {
        let distance = Duration::from_micros(micros.trim_start_matches('-').parse().unwrap());
        let time = if micros.starts_with('-') { UNIX_EPOCH - distance } else { UNIX_EPOCH + distance };
        Argument::Instant(Timestamp::truncate(time))
    } else if let Some(id) = json["$attachment"].as_u64() {
        Argument::Value(serde_json::from_value(json!(ATTACHMENTS.lock().unwrap()[&id])).unwrap())
    } else if let Some(elements) = json.as_array() {
        Argument::Array(elements.iter().map(from_notation).collect())
    } else if let Some(fields) = json.as_object() {
        Argument::Object(fields.iter().map(|(name, value)| (name.clone(), from_notation(value))).collect())
    } else {
        Argument::Value(serde_json::from_value(json.clone()).unwrap())
    }
}

fn from_hex(hex: &str) -> Vec<u8> {
    (0..hex.len()).step_by(2).map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap()).collect()
}
