use std::collections::HashSet;
use std::net::TcpListener;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use ibid::block_on;
use ibid::dql::{DiffMove, Differ};
use ibid::prelude::*;

use crate::{Fixture, LIMIT, await_event, config, ids, next};

const CARS: &str = "SELECT * FROM cars ORDER BY _id";

#[test]
fn a_blocked_or_panicking_callback_harms_no_other_and_is_called_again() {
    let fixture = Fixture::open();
    let store = fixture.ditto.store();
    let (release, released) = channel::<()>();
    let (slow, slow_results) = channel();
    let _blocked = store.register_observer(CARS, move |result| {
        slow.send(ids(&result)).unwrap();
        released.recv().ok();
    });
    let (failing, failing_results) = channel();
    let _panicking = store.register_observer_with_signal_next(CARS, move |result, _signal_next| {
        failing.send(ids(&result)).unwrap();
        panic!("on purpose");
    });
    assert!(next(&slow_results).is_empty());

    for id in ["a", "b"] {
        fixture.add(id);
        await_event(&failing_results, |ids| ids.last().is_some_and(|last| last == id));
    }
    drop(release);
    await_event(&slow_results, |ids| ids == &["a", "b"]);
}

#[test]
fn dropping_ends_an_observer_but_not_a_subscription() {
    let fixture = Fixture::open();
    let (sender, results) = channel();
    let observer = fixture.ditto.store().register_observer(CARS, move |result| sender.send(result).unwrap()).unwrap();
    next(&results);
    assert_eq!(fixture.ditto.store().observers()[0].query_string(), CARS);
    drop(observer);
    assert_eq!(results.recv_timeout(LIMIT).unwrap_err(), RecvTimeoutError::Disconnected);
    assert!(fixture.ditto.store().observers().is_empty());

    let sync = fixture.ditto.sync();
    drop(sync.register_subscription(("SELECT * FROM cars WHERE doors = :n", serde_json::json!({"n": 4}))).unwrap());
    let subscription = sync.subscriptions().remove(0);
    assert_eq!(subscription.query_arguments().unwrap()["n"].as_i64(), Some(4));
    subscription.cancel();
    assert!(sync.subscriptions().is_empty());
}

#[test]
fn a_callback_may_write_and_drop_its_observer_and_the_database() {
    let Fixture { ditto, root } = Fixture::open();
    let store = ditto.store().clone();
    let (hand_over, handed) = channel::<(Ditto, Arc<ibid::store::StoreObserver>)>();
    let (done, finished) = channel();
    let observer = store.register_observer(CARS, move |_| {
        let (ditto, observer) = next(&handed);
        block_on(ditto.store().execute("INSERT INTO cars DOCUMENTS ({'_id': 'a'})")).unwrap();
        drop(observer);
        drop(ditto);
        done.send(()).unwrap();
    });
    hand_over.send((ditto, observer.unwrap())).unwrap();
    next(&finished);

    assert_eq!(block_on(store.execute(CARS)).unwrap_err().code(), "store/closed");
    assert_eq!(Fixture { ditto: Ditto::open_sync(config(&root)).unwrap(), root }.ids(), ["a"]);
}

#[test]
fn an_observer_and_a_differ_give_the_same_diffs() {
    let fixture = Fixture::open();
    fixture.run("INSERT INTO cars DOCUMENTS ({'_id': 'a', 'n': 1}), ({'_id': 'b', 'n': 2}), ({'_id': 'c', 'n': 3})");
    let (sender, diffs) = channel();
    let differ = Differ::new();
    let _observer =
        fixture.ditto.store().register_observer_with_diff("SELECT * FROM cars ORDER BY n", move |result, diff| {
            sender.send((diff, differ.diff(result.iter()), ids(&result))).unwrap();
        });
    let (first, same, _) = next(&diffs);
    assert_eq!((&first.insertions, &first), (&HashSet::from([0, 1, 2]), &same));

    fixture.run("UPDATE cars SET n = 4 WHERE _id = 'a'");
    let (second, same, order) = next(&diffs);
    assert_eq!((&second.moves[..], &second), (&[DiffMove { from: 0, to: 2 }][..], &same));
    assert_eq!(order, ["b", "c", "a"]);
}

#[test]
fn the_log_callback_survives_its_panic_and_hears_of_a_forgotten_observer() {
    let (sender, lines) = channel();
    DittoLogger::set_custom_log_callback(move |level, message| {
        assert!(!message.contains("panic now"), "on purpose");
        sender.send((level, message.to_owned())).ok();
    });
    DittoLogger::log(LogLevel::Warning, "panic now");
    DittoLogger::log(LogLevel::Warning, "the line after");
    assert_eq!(await_event(&lines, |(_, message)| message.contains("the line after")).0, LogLevel::Warning);

    // The first result may overtake the drop.
    let (fixture, start) = (Fixture::open(), std::time::Instant::now());
    while !lines.try_iter().any(|(_, line)| line.contains("`SELECT * FROM forgotten` was dropped before its first")) {
        assert!(start.elapsed() < LIMIT);
        fixture.ditto.store().register_observer("SELECT * FROM forgotten", drop).unwrap();
    }
    let cancelled = fixture.ditto.store().register_observer("SELECT * FROM cancelled", drop).unwrap();
    cancelled.cancel();
    drop(cancelled);
    DittoLogger::log(LogLevel::Warning, "the last line");
    await_event(&lines, |(_, line)| {
        assert!(!line.contains("FROM cancelled` was dropped"));
        line.contains("the last line")
    });
    DittoLogger::clear_custom_log_callback();
    assert!(DittoLogger::get_logging_enabled());
}

#[test]
fn the_threads_of_the_crate_block_the_signals_of_the_process_but_not_its_faults() {
    fn is_blocked(thread: &std::path::Path, signal: u32) -> Option<bool> {
        let status = std::fs::read_to_string(thread.join("status")).ok()?;
        let mask = status.lines().find_map(|line| line.strip_prefix("SigBlk:"))?;
        Some(u64::from_str_radix(mask.trim(), 16).unwrap() >> (signal - 1) & 1 == 1)
    }
    const SIGSEGV: u32 = 11;
    const SIGTERM: u32 = 15;

    let own = std::path::Path::new("/proc/thread-self");
    let before = is_blocked(own, SIGTERM);
    let fixture = Fixture::open();
    assert_eq!(is_blocked(own, SIGTERM), before);
    let (sender, masks) = channel();
    let report = move |_| sender.send([SIGTERM, SIGSEGV].map(|signal| is_blocked(own, signal))).unwrap();
    let _observer = fixture.ditto.store().register_observer(CARS, report);
    assert_eq!(next(&masks), [Some(true), Some(false)]);

    let threads = std::fs::read_dir("/proc/self/task").unwrap().map(|entry| entry.unwrap().path());
    let dispatchers =
        threads.filter(|thread| std::fs::read(thread.join("comm")).is_ok_and(|name| name == b"ibid-dispatcher\n"));
    assert_eq!(dispatchers.filter_map(|thread| is_blocked(&thread, SIGTERM)).min(), Some(true));
}

#[test]
fn a_connection_is_denied_after_a_panic_and_allowed_later() {
    // The suite names a port that no other test uses.
    let port = std::env::var("IBID_TEST_PORT").map_or(4061, |port| port.parse().unwrap());
    let (listener, dialler) = (Fixture::open(), Fixture::open());
    let roles = Arc::new(Mutex::new(Vec::new()));
    let seen = roles.clone();
    listener.ditto.presence().set_connection_request_handler_async(move |request| {
        let mut seen = seen.lock().unwrap();
        let is_first = seen.is_empty();
        seen.push(request.peer_metadata()["role"].clone());
        async move {
            assert!(!is_first, "on purpose");
            ConnectionRequestAuthorization::Allow
        }
    });
    let mut transports = TransportConfig::new();
    transports.listen.tcp = TcpListenConfig { enabled: true, interface_ip: "127.0.0.1".into(), port };
    listener.ditto.set_transport_config(transports);
    let mut transports = TransportConfig::new();
    transports.connect.tcp_servers.insert(format!("127.0.0.1:{port}"));
    transports.connect.retry_interval = Duration::from_millis(200);
    dialler.ditto.set_transport_config(transports);
    dialler.ditto.presence().set_peer_metadata(&serde_json::json!({"role": "till"})).unwrap();
    let (sender, graphs) = channel();
    let _observer = listener.ditto.presence().register_observer(move |graph| drop(sender.send(graph.clone()))).unwrap();

    listener.ditto.sync().start().unwrap();
    dialler.ditto.sync().start().unwrap();
    let graph = await_event(&graphs, |graph| !graph.remote_peers.is_empty());
    assert_eq!(graph.remote_peers[0].peer_key, dialler.ditto.presence().graph().local_peer.peer_key);
    assert_eq!(roles.lock().unwrap()[..2], ["till", "till"]);
}

#[test]
fn the_expiration_handler_is_called_again_after_its_panic_and_keeps_no_database_open() {
    struct Failing(Sender<Duration>);

    impl DittoAuthExpirationHandler for Failing {
        async fn on_expiration(&self, _: &Ditto, left: Duration) {
            self.0.send(left).unwrap();
            panic!("on purpose");
        }
    }

    let (root, silent_server) = (TempRoot::new(), TcpListener::bind("127.0.0.1:0").unwrap());
    let mut config = config(&root);
    let url = format!("http://{}", silent_server.local_addr().unwrap()).parse().unwrap();
    config.connect = DittoConfigConnect::Server { url };
    let ditto = Ditto::open_sync(config.clone()).unwrap();
    let (sender, calls) = channel();
    ditto.auth().unwrap().set_expiration_handler(Failing(sender));
    ditto.set_transport_config(TransportConfig::new());
    ditto.sync().start().unwrap();
    assert!(next(&calls).is_zero() && next(&calls).is_zero());

    drop(ditto);
    Ditto::open_sync(config).unwrap();
}
