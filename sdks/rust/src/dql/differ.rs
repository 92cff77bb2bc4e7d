use std::collections::HashSet;
use std::sync::{Arc, Mutex};

use serde::Deserialize;

use super::{QueryResultItem, Row};
use crate::client::Client;
use crate::codec::{Bytes, Fields};
use crate::executor::lock;
use crate::logger::logged;

/// What has changed between two lists of rows, which are identified by `_id`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub struct Diff {
    /// The positions of the new rows, in the new list.
    pub insertions: HashSet<usize>,
    /// The positions of the removed rows, in the old list.
    pub deletions: HashSet<usize>,
    /// The positions of the changed rows, in the new list.
    pub updates: HashSet<usize>,
    /// The rows whose order has changed. A row that only shifts has not moved.
    pub moves: Vec<DiffMove>,
}

/// A row that has moved.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize)]
pub struct DiffMove {
    /// Its position in the old list.
    pub from: usize,
    /// Its position in the new list.
    pub to: usize,
}

/// The number of old rows among which a row is sought.
const LOOKAHEAD: usize = 64;

/// Two encoded lists. A negative length replaces each run of rows that an observer has kept in the same memory.
#[derive(Default)]
struct AbridgedLists {
    before: Vec<u8>,
    after: Vec<u8>,
    shared: i32,
}

impl AbridgedLists {
    fn of(mut old: &[Row], rows: &[Row]) -> Self {
        let mut lists = Self::default();
        for row in rows {
            let skipped = old.iter().take(LOOKAHEAD).position(|other| Arc::ptr_eq(other, row));
            if skipped != Some(0) {
                lists.end_run();
            }
            if let Some(skipped) = skipped {
                append_rows(&mut lists.before, &old[..skipped]);
                old = &old[skipped + 1..];
                lists.shared += 1;
            } else {
                append_rows(&mut lists.after, std::slice::from_ref(row));
            }
        }
        lists.end_run();
        append_rows(&mut lists.before, old);
        lists
    }

    fn end_run(&mut self) {
        if self.shared > 0 {
            self.before.extend((-self.shared).to_be_bytes());
            self.after.extend((-self.shared).to_be_bytes());
            self.shared = 0;
        }
    }
}

fn append_rows(bytes: &mut Vec<u8>, rows: &[Row]) {
    for row in rows {
        bytes.extend((row.len() as u32).to_be_bytes());
        bytes.extend_from_slice(row);
    }
}

/// Compares each list of rows with the one before.
#[derive(Debug, Default)]
pub struct Differ(Mutex<Vec<Row>>);

impl Differ {
    /// A differ whose first diff has every row as an insertion.
    pub fn new() -> Self {
        Self::default()
    }

    /// Compares the rows with those of the last call.
    pub fn diff(&self, items: impl IntoIterator<Item = QueryResultItem>) -> Diff {
        let after: Vec<_> = items.into_iter().map(|item| item.row).collect();
        let mut before = lock(&self.0);
        let abridged = AbridgedLists::of(&before, &after);
        let lists = Fields::new().with("before", Bytes(&abridged.before)).with("after", Bytes(&abridged.after));
        let diff = Client::of_process().and_then(|client| client.call(c"results.diff", lists)?.decode());
        // Replacing every row is a correct diff too.
        let diff = logged("Comparing two results", diff).unwrap_or_else(|| Diff {
            deletions: (0..before.len()).collect(),
            insertions: (0..after.len()).collect(),
            ..Diff::default()
        });
        *before = after;
        diff
    }
}
