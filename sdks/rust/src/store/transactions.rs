//! Groups statements, so that all of them take effect or none.

use std::any::Any;
use std::cell::RefCell;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::{Arc, Mutex};

use serde::Deserialize;

use super::Store;
use crate::client::{Client, Message};
use crate::codec::Fields;
use crate::dql::{Commit, IntoQuery, QueryResult, statement};
use crate::error::{DittoError, Result};
use crate::executor::{Receiver, lock, oneshot};

/// How a transaction should end. A closure that returns any other value commits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TransactionCompletionAction {
    /// Keeps the writes.
    Commit,
    /// Discards the writes.
    Rollback,
}

/// The options of [`Store::transaction_with_options`].
#[derive(Clone, Copy, Debug, Default)]
pub struct CreateTransactionOptions<'a> {
    /// Names the transaction in the log, if it runs for long.
    pub hint: Option<&'a str>,
    /// A read-only transaction reads one snapshot, and runs beside the writer.
    pub is_read_only: bool,
}

impl CreateTransactionOptions<'_> {
    /// The options of a read-write transaction without a hint.
    pub fn new() -> Self {
        Self::default()
    }
}

/// Describes a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TransactionInfo {
    /// Tells it from other transactions.
    pub id: String,
    /// The hint of its options.
    pub hint: Option<String>,
    /// Whether it only reads.
    pub is_read_only: bool,
}

impl Store {
    /// Runs the closure in a transaction, which holds the write lock, and returns the closure's result.
    ///
    /// The transaction commits unless the closure returns an error or [`TransactionCompletionAction::Rollback`], or
    /// panics, or the future is dropped before the closure has returned.
    ///
    /// Write through the closure's parameter. A write through the store could only run after the transaction, so it
    /// fails with `query/execution` once the closure has awaited it for 3 seconds.
    pub async fn transaction<T: Any, E: From<DittoError>>(
        &self,
        scope: impl AsyncFnOnce(&Transaction) -> Result<T, E>,
    ) -> Result<T, E> {
        self.transaction_with_options(CreateTransactionOptions::new(), scope).await
    }

    /// Like [`Self::transaction`], with a hint or for reading only.
    pub async fn transaction_with_options<T: Any, E: From<DittoError>>(
        &self,
        options: CreateTransactionOptions<'_>,
        scope: impl AsyncFnOnce(&Transaction) -> Result<T, E>,
    ) -> Result<T, E> {
        let transaction = self.begin(options).await?;
        let value = {
            let mut body = pin!(async { scope(&transaction).await });
            poll_fn(|context| {
                let _inside = (!options.is_read_only).then(|| Inside::enter(&self.client));
                body.as_mut().poll(context)
            })
            .await?
        };
        if (&value as &dyn Any).downcast_ref() != Some(&TransactionCompletionAction::Rollback) {
            transaction.commit().await?;
        }
        Ok(value)
    }

    /// The request is never cancelled. If this future is dropped, the channel drops the transaction, which rolls back.
    async fn begin(&self, options: CreateTransactionOptions<'_>) -> Result<Transaction> {
        let CreateTransactionOptions { hint, is_read_only } = options;
        let arguments = self.with_nesting(Fields::new().with("isReadOnly", is_read_only).with("hint", hint));
        let (client, hint) = (self.client.clone(), hint.map(str::to_owned));
        let (mut sender, begun) = oneshot();
        self.client.send(c"transaction.begin", arguments, move |reply| {
            sender.send(reply.and_then(|reply| reply.decode()).map(|number: u64| Transaction {
                client,
                number,
                info: TransactionInfo { id: number.to_string(), hint, is_read_only },
                commit: Commit::default(),
                abandoned: Mutex::default(),
            }));
        });
        begun.await
    }
}

/// An open transaction. Its statements see its earlier writes.
pub struct Transaction {
    client: Arc<Client>,
    number: u64,
    info: TransactionInfo,
    commit: Commit,
    /// The replies to the statements whose futures were dropped before they completed.
    abandoned: Mutex<Vec<Receiver<Message>>>,
}

/// Leaves the reply of a statement to the commit, unless the statement's future has returned it.
struct AwaitedReply<'a>(&'a Transaction, Option<Receiver<Message>>);

impl Drop for AwaitedReply<'_> {
    fn drop(&mut self) {
        lock(&self.0.abandoned).extend(self.1.take());
    }
}

impl Transaction {
    /// Runs a statement in the transaction. A statement that fails leaves the transaction as it was.
    ///
    /// If the future is dropped after a poll, the statement still runs, and its failure fails the transaction.
    pub async fn execute(&self, query: impl IntoQuery) -> Result<QueryResult> {
        let arguments = statement(&query).with("transaction", self.number);
        let (mut sender, receiver) = oneshot();
        self.client.send(c"transaction.execute", arguments, move |reply| sender.send(reply));
        let mut awaited = AwaitedReply(self, None);
        let reply = awaited.1.insert(receiver).await;
        awaited.1 = None;
        QueryResult::of_reply(&reply?, Some(&self.commit))
    }

    /// Describes the transaction.
    pub fn info(&self) -> TransactionInfo {
        self.info.clone()
    }

    async fn commit(self) -> Result<()> {
        #[derive(Deserialize)]
        struct Reply {
            commit: Option<u64>,
        }

        let abandoned = std::mem::take(&mut *lock(&self.abandoned));
        for reply in abandoned {
            reply.await?;
        }
        let reply = self.client.request(c"transaction.commit", Fields::new().with("transaction", self.number)).await?;
        if let Some(commit) = reply.decode::<Reply>()?.commit {
            self.commit.get_or_init(|| commit);
        }
        Ok(())
    }
}

/// Later calls need not wait for the rollback, because the engine takes a client's calls in order.
impl Drop for Transaction {
    fn drop(&mut self) {
        if self.commit.get().is_none() {
            self.client.tell(c"transaction.rollback", Fields::new().with("transaction", self.number));
        }
    }
}

thread_local! {
    /// The databases of the read-write transactions whose closures this thread is polling. It is set only during a
    /// poll, so it follows a task from thread to thread, on any executor.
    static POLLED: RefCell<Vec<*const Client>> = const { RefCell::new(Vec::new()) };
}

pub(super) fn is_inside_one_of(client: &Arc<Client>) -> bool {
    POLLED.try_with(|polled| polled.borrow().contains(&Arc::as_ptr(client))).unwrap_or(false)
}

struct Inside;

impl Inside {
    fn enter(client: &Arc<Client>) -> Self {
        POLLED.with_borrow_mut(|polled| polled.push(Arc::as_ptr(client)));
        Self
    }
}

impl Drop for Inside {
    fn drop(&mut self) {
        POLLED.with_borrow_mut(Vec::pop);
    }
}
