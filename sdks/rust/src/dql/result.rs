use std::fmt;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

use serde::Deserialize;

use crate::client::Message;
use crate::codec;
use crate::error::{DittoError, Result};
use crate::store::DocumentId;
use crate::value::Object;

/// The CBOR of one row.
pub(crate) type Row = Arc<[u8]>;

/// Splits a byte string in which each row follows its length, in 4 bytes.
pub(crate) fn split_rows(mut bytes: &[u8]) -> Result<Vec<Row>> {
    let mut rows = Vec::new();
    while !bytes.is_empty() {
        let (row, rest) = bytes
            .split_first_chunk()
            .and_then(|(length, rest)| rest.split_at_checked(u32::from_be_bytes(*length) as usize))
            .ok_or_else(|| DittoError::new("internal", "A result of Ibid's native library ends within a row"))?;
        rows.push(row.into());
        bytes = rest;
    }
    Ok(rows)
}

/// The id of a commit, which the writes of a transaction learn only at its end.
pub(crate) type Commit = Arc<OnceLock<u64>>;

/// The rows that a statement has selected, or the ids that it has written. It stays readable after the database closes.
#[derive(Clone, Debug)]
pub struct QueryResult {
    rows: Arc<Vec<Row>>,
    ids: Vec<DocumentId>,
    commit: Option<Commit>,
}

impl QueryResult {
    pub(crate) fn of_rows(rows: Arc<Vec<Row>>) -> Self {
        Self { rows, ids: Vec::new(), commit: None }
    }

    pub(crate) fn of_reply(reply: &Message, transaction: Option<&Commit>) -> Result<Self> {
        #[derive(Deserialize)]
        struct Reply<'a> {
            rows: &'a [u8],
            #[serde(borrow)]
            ids: Option<&'a [u8]>,
            commit: Option<u64>,
        }

        let Reply { rows, ids, commit } = reply.decode()?;
        Ok(Self {
            rows: split_rows(rows)?.into(),
            ids: ids.map(codec::decode).transpose().map_err(DittoError::unreadable)?.unwrap_or_default(),
            commit: commit.map(|commit| Arc::new(commit.into())).or_else(|| ids.and(transaction).cloned()),
        })
    }

    /// The number of rows.
    pub fn item_count(&self) -> usize {
        self.rows.len()
    }

    /// The row at that position, if there is one.
    pub fn get_item(&self, index: usize) -> Option<QueryResultItem> {
        self.rows.get(index).map(QueryResultItem::new)
    }

    /// The rows in their order. Each is decoded only when it is read.
    pub fn iter(&self) -> Items {
        Items { rows: self.rows.clone(), positions: 0..self.rows.len() }
    }

    /// The ids of the documents that the statement has written.
    pub fn mutated_document_ids(&self) -> Vec<DocumentId> {
        self.ids.clone()
    }

    /// The id of the commit that holds the statement's writes. A read has none, and a write in a transaction has none
    /// until that has committed.
    pub fn commit_id(&self) -> Option<u64> {
        self.commit.as_ref()?.get().copied()
    }
}

impl IntoIterator for QueryResult {
    type Item = QueryResultItem;
    type IntoIter = Items;

    fn into_iter(self) -> Items {
        self.iter()
    }
}

impl IntoIterator for &QueryResult {
    type Item = QueryResultItem;
    type IntoIter = Items;

    fn into_iter(self) -> Items {
        self.iter()
    }
}

/// Iterates over the rows of a [`QueryResult`].
#[derive(Clone, Debug)]
pub struct Items {
    rows: Arc<Vec<Row>>,
    positions: Range<usize>,
}

impl Iterator for Items {
    type Item = QueryResultItem;

    fn next(&mut self) -> Option<QueryResultItem> {
        self.positions.next().map(|position| QueryResultItem::new(&self.rows[position]))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.positions.size_hint()
    }
}

impl DoubleEndedIterator for Items {
    fn next_back(&mut self) -> Option<QueryResultItem> {
        self.positions.next_back().map(|position| QueryResultItem::new(&self.rows[position]))
    }
}

impl ExactSizeIterator for Items {}

/// One row of a result.
#[derive(Clone)]
pub struct QueryResultItem {
    pub(super) row: Row,
    value: OnceLock<Arc<Object>>,
}

impl QueryResultItem {
    fn new(row: &Row) -> Self {
        Self { row: row.clone(), value: OnceLock::new() }
    }

    /// Reads the row as a type of the app, by the rules of `serde_json`, but an integer also reads a whole float. An
    /// error names the document and the field.
    pub fn deserialize_value<'a, T: Deserialize<'a>>(&'a self) -> Result<T> {
        codec::decode_for_app(&self.row).map_err(|cause| {
            let id = self.value().get("_id").map(|id| DocumentId(id.clone()));
            let row = id.map_or_else(|| "A row".to_owned(), |id| format!("The document {id}"));
            let message = format!("{row} is no {}: {cause}", std::any::type_name::<T>());
            DittoError::new("validation/type-mismatch", message)
        })
    }

    /// The row's fields. The item keeps them until [`Self::dematerialize`].
    pub fn value(&self) -> Arc<Object> {
        self.value.get_or_init(|| Arc::new(codec::decode(&self.row).expect("a row is the CBOR of an object"))).clone()
    }

    /// Whether the item keeps its decoded fields.
    pub fn is_materialized(&self) -> bool {
        self.value.get().is_some()
    }

    /// Decodes the fields now.
    pub fn materialize(&mut self) {
        self.value();
    }

    /// Frees the decoded fields.
    pub fn dematerialize(&mut self) {
        self.value.take();
    }

    /// The row as CBOR.
    pub fn cbor_data(&self) -> Vec<u8> {
        self.row.to_vec()
    }

    /// The row as compact JSON, with bytes in base64.
    pub fn json_string(&self) -> String {
        super::to_json(&self.row)
    }
}

impl fmt::Debug for QueryResultItem {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.value().0.fmt(formatter)
    }
}
