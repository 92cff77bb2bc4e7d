use std::future::{pending, poll_fn};
use std::panic::{self, AssertUnwindSafe};
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, Waker};
use std::thread;

use ibid::block_on;
use ibid::prelude::*;

use crate::Fixture;

const INSERT: &str = "INSERT INTO cars DOCUMENTS ({'_id': 'inside'})";

/// Polls a future that never completes, until the flag is set.
fn advance(future: &mut (impl Future + Unpin), flag: &AtomicBool) {
    block_on(poll_fn(|context| {
        assert!(std::pin::Pin::new(&mut *future).poll(context).is_pending());
        if flag.load(Ordering::SeqCst) { Poll::Ready(()) } else { Poll::Pending }
    }));
}

#[test]
fn a_write_learns_its_commit_when_the_transaction_commits() {
    let fixture = Fixture::open();
    let written = block_on(fixture.ditto.store().transaction(async |transaction| {
        transaction.execute(INSERT).await.inspect(|written| assert_eq!(written.commit_id(), None))
    }));
    assert!(written.unwrap().commit_id().is_some());
    assert_eq!(fixture.ids(), ["inside"]);
}

#[test]
fn the_failure_of_a_dropped_statement_fails_the_transaction() {
    let fixture = Fixture::open();
    let outcome = block_on(fixture.ditto.store().transaction(async |transaction| {
        transaction.execute(INSERT).await?;
        // A reply may be there at the first poll, and is then observed.
        while Box::pin(transaction.execute(INSERT)).as_mut().poll(&mut Context::from_waker(Waker::noop())).is_ready() {}
        transaction.execute("SELECT * FROM cars").await
    }));
    assert!(outcome.is_err_and(|error| error.to_string().contains("Identifier conflict")));
    assert!(fixture.ids().is_empty());
}

#[test]
fn a_panic_rolls_back() {
    let fixture = Fixture::open();
    let transaction = fixture.ditto.store().transaction::<(), DittoError>(async |transaction| {
        transaction.execute(INSERT).await?;
        panic!("on purpose")
    });
    assert!(panic::catch_unwind(AssertUnwindSafe(|| block_on(transaction))).is_err());
    fixture.add("after");
    assert_eq!(fixture.ids(), ["after"]);
}

#[test]
fn dropped_futures_roll_back_whether_they_hold_the_lock_or_wait_for_it() {
    let fixture = Fixture::open();
    let (store, has_written) = (fixture.ditto.store(), AtomicBool::new(false));
    let mut holding = Box::pin(store.transaction::<(), DittoError>(async |transaction| {
        transaction.execute(INSERT).await?;
        has_written.store(true, Ordering::SeqCst);
        pending().await
    }));
    advance(&mut holding, &has_written);
    let mut waiting = Box::pin(store.transaction(async |transaction| transaction.execute(INSERT).await));
    assert!(waiting.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending());

    drop(waiting);
    drop(holding);
    fixture.add("after");
    assert_eq!(fixture.ids(), ["after"]);
}

#[test]
fn nesting_follows_the_task_and_not_its_thread() {
    let fixture = Fixture::open();
    let (store, has_begun, may_write) = (fixture.ditto.store(), AtomicBool::new(false), AtomicBool::new(false));
    let mut transaction = Box::pin(store.transaction(async |_| {
        has_begun.store(true, Ordering::SeqCst);
        poll_fn(|_| if may_write.load(Ordering::SeqCst) { Poll::Ready(()) } else { Poll::Pending }).await;
        store.execute(INSERT).await
    }));
    advance(&mut transaction, &has_begun);
    // Another task of the same thread writes. It must outlast the nested write's failure.
    let mut other = Box::pin(store.execute("INSERT INTO cars DOCUMENTS ({'_id': 'other'})"));
    assert!(other.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending());

    may_write.store(true, Ordering::SeqCst);
    let nested = thread::scope(|scope| scope.spawn(|| block_on(transaction)).join().unwrap());
    assert_eq!(nested.unwrap_err().code(), "query/execution");
    block_on(other).unwrap();
    assert_eq!(fixture.ids(), ["other"]);
}
