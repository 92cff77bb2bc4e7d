//! Files that documents refer to. A document holds a small token, and a device fetches the content when it needs it.

use std::collections::HashMap;
use std::fmt;
use std::io::Write;
use std::path::{self, Path, PathBuf};
use std::sync::{Arc, Mutex};

use serde::{Deserialize, Serialize, Serializer};

use super::Store;
use crate::client::{Client, LATEST, Watch};
use crate::codec::{Bytes, Fields};
use crate::error::{DittoError, Result};
use crate::executor::{lock, oneshot};
use crate::fs::TempFile;
use crate::logger::logged;
use crate::observer::Observer;

/// The content is read in parts of this size, so that it need not fit into the native library's heap.
const READ_BYTES: u64 = 1 << 20;

/// The reference that a document holds in place of an attachment's content. It can be a field of the app's types.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DittoAttachmentToken {
    id: String,
    len: u64,
    #[serde(default)]
    metadata: HashMap<String, String>,
}

#[expect(clippy::len_without_is_empty, reason = "`len` is the name of the token's field")]
impl DittoAttachmentToken {
    /// A hash of the content.
    pub fn id(&self) -> String {
        self.id.clone()
    }

    /// The size of the content in bytes.
    pub fn len(&self) -> u64 {
        self.len
    }

    /// The metadata that the attachment was created with.
    pub fn metadata(&self) -> &HashMap<String, String> {
        &self.metadata
    }
}

/// Keeps a content on the device until it is dropped.
struct Handle {
    store: Store,
    number: u64,
}

impl Handle {
    fn new(store: &Store) -> Arc<Self> {
        Arc::new(Self { store: store.clone(), number: store.client.next_id() })
    }

    fn client(&self) -> &Arc<Client> {
        &self.store.client
    }

    fn arguments(&self) -> Fields {
        Fields::new().with("handle", self.number)
    }
}

impl Drop for Handle {
    fn drop(&mut self) {
        self.client().tell(c"attachments.release", self.arguments());
    }
}

/// An attachment whose content is on this device, and stays while this value exists. It dereferences to its token, and
/// stands for that in the arguments of a statement.
#[derive(Clone)]
pub struct DittoAttachment {
    token: DittoAttachmentToken,
    handle: Arc<Handle>,
}

impl DittoAttachment {
    /// The token, for a field of a document.
    pub fn token(&self) -> DittoAttachmentToken {
        self.token.clone()
    }

    /// Reads the whole content.
    pub async fn data(&self) -> Result<Vec<u8>> {
        let mut data = Vec::new();
        for part in self.parts() {
            data.extend_from_slice(self.handle.client().request(c"attachments.read", part).await?.decode()?);
        }
        Ok(data)
    }

    /// Writes the content to a new file.
    pub async fn copy_to_path(&self, file: impl AsRef<Path>) -> Result<()> {
        let arguments = self.handle.arguments().with("path", path::absolute(file)?);
        self.handle.client().request(c"attachments.copy", arguments).await.map(drop)
    }

    /// The path of a temporary copy of the content, which is **not encrypted**. The copy ends when the database closes,
    /// or with the process, also after a kill. Until then it counts as an open file. On macOS a kill leaves the copy
    /// behind. On Windows a reader must share writing and deletion, as `std::fs` does.
    ///
    /// The first call blocks while it copies. If that fails, it is logged, and the path is empty. So prefer
    /// [`Self::data`] or [`Self::copy_to_path`].
    pub fn path(&self) -> PathBuf {
        logged("Copying an attachment to a temporary file", self.temporary_copy()).unwrap_or_default()
    }

    fn temporary_copy(&self) -> Result<PathBuf> {
        let mut copies = lock(&self.handle.store.copies);
        if let Some(path) = copies.get(&self.id).map(TempFile::path).filter(|path| path.exists()) {
            return Ok(path);
        }
        let mut copy = TempFile::create()?;
        for part in self.parts() {
            copy.file.write_all(self.handle.client().call(c"attachments.read", part)?.decode()?)?;
        }
        let path = copy.path();
        copies.insert(self.id(), copy);
        Ok(path)
    }

    /// The arguments of the calls that read the content.
    fn parts(&self) -> impl Iterator<Item = Fields> {
        let offsets = (0..self.len).step_by(READ_BYTES as usize);
        offsets.map(|offset| self.handle.arguments().with("offset", offset).with("count", READ_BYTES))
    }
}

/// The files of [`DittoAttachment::path`], by the ids of their contents.
pub(super) type Copies = Mutex<HashMap<String, TempFile>>;

impl std::ops::Deref for DittoAttachment {
    type Target = DittoAttachmentToken;

    fn deref(&self) -> &DittoAttachmentToken {
        &self.token
    }
}

impl Serialize for DittoAttachment {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.token.serialize(serializer)
    }
}

impl fmt::Debug for DittoAttachment {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_tuple("DittoAttachment").field(&self.token).finish()
    }
}

/// What has become of a fetch.
#[derive(Clone, Debug)]
pub enum DittoAttachmentFetchEvent {
    /// The content is on this device. This is the last event.
    Completed {
        /// The attachment.
        attachment: DittoAttachment,
    },
    /// A part of the content has arrived. A slow handler skips such events.
    Progress {
        /// How many bytes have arrived.
        downloaded_bytes: u64,
        /// The size of the content.
        total_bytes: u64,
    },
    /// No document refers to the attachment any more. This is the last event.
    Deleted,
}

/// A fetch, which waits for the content however long the device is offline. Dropping this value does not end it.
pub struct DittoAttachmentFetcher(Watch);

impl DittoAttachmentFetcher {
    /// Ends the fetch without another event. A later fetch resumes it.
    pub fn cancel(&self) {
        self.0.cancel();
    }
}

#[derive(Deserialize)]
#[serde(tag = "type", rename_all_fields = "camelCase")]
enum FetchEvent {
    Progress { downloaded_bytes: u64, total_bytes: u64 },
    Completed { token: DittoAttachmentToken },
    Deleted,
}

impl Store {
    /// Stores the content of a file durably. Put the result into a document to keep it, and to send it to others.
    pub async fn new_attachment(
        &self,
        file: impl AsRef<Path>,
        metadata: HashMap<String, String>,
    ) -> Result<DittoAttachment> {
        self.create_attachment("path", path::absolute(file)?, metadata).await
    }

    /// Like [`Self::new_attachment`], for a content in memory.
    pub async fn new_attachment_from_bytes(
        &self,
        bytes: impl AsRef<[u8]>,
        metadata: HashMap<String, String>,
    ) -> Result<DittoAttachment> {
        self.create_attachment("bytes", Bytes(bytes.as_ref()), metadata).await
    }

    async fn create_attachment(
        &self,
        source: &str,
        content: impl Serialize,
        metadata: HashMap<String, String>,
    ) -> Result<DittoAttachment> {
        let handle = Handle::new(self);
        let arguments = handle.arguments().with(source, content).with("metadata", metadata);
        let token = self.client.request(c"attachments.create", arguments).await?.decode()?;
        Ok(DittoAttachment { token, handle })
    }

    /// Gets the content that a token refers to, from this device or from peers. The token is a
    /// [`DittoAttachmentToken`], or the field of a row. A later failure is logged, and ends the fetch.
    pub fn fetch_attachment(
        &self,
        token: impl Serialize,
        mut on_event: impl FnMut(DittoAttachmentFetchEvent) + Send + 'static,
    ) -> Result<DittoAttachmentFetcher> {
        self.fetch_attachment_with_errors(token, move |event| {
            logged("Fetching an attachment", event).map(&mut on_event);
        })
    }

    /// Like [`Self::fetch_attachment`], but the handler also gets the error that ends the fetch.
    pub fn fetch_attachment_with_errors(
        &self,
        token: impl Serialize,
        mut on_event: impl FnMut(Result<DittoAttachmentFetchEvent>) + Send + 'static,
    ) -> Result<DittoAttachmentFetcher> {
        let handle = Handle::new(self);
        let arguments = handle.arguments().with("token", token);
        let watch = self.client.watch(c"attachments.fetch", arguments, LATEST, move |watch, event| {
            let event = event.and_then(|event| event.decode());
            if !matches!(event, Ok(FetchEvent::Progress { .. })) {
                watch.cancel();
            }
            on_event(event.map(|event| match event {
                FetchEvent::Progress { downloaded_bytes, total_bytes } => {
                    DittoAttachmentFetchEvent::Progress { downloaded_bytes, total_bytes }
                }
                FetchEvent::Completed { token } => DittoAttachmentFetchEvent::Completed {
                    attachment: DittoAttachment { token, handle: handle.clone() },
                },
                FetchEvent::Deleted => DittoAttachmentFetchEvent::Deleted,
            }));
            Ok(())
        })?;
        Ok(DittoAttachmentFetcher(watch))
    }

    /// Like [`Self::fetch_attachment`], as a future. Dropping it ends the fetch.
    pub async fn attachment(&self, token: impl Serialize) -> Result<DittoAttachment> {
        let (mut sender, fetched) = oneshot();
        let fetcher = self.fetch_attachment_with_errors(token, move |event| match event {
            Ok(DittoAttachmentFetchEvent::Progress { .. }) => {}
            Ok(DittoAttachmentFetchEvent::Completed { attachment }) => sender.send(Ok(attachment)),
            Ok(DittoAttachmentFetchEvent::Deleted) => {
                let message = "No document refers to the attachment any more";
                sender.send(Err(DittoError::new("store/attachment-not-found", message)));
            }
            Err(error) => sender.send(Err(error)),
        })?;
        let _cancel_on_drop = Observer(Some(fetcher.0));
        fetched.await
    }

    pub(crate) fn remove_copies(&self) {
        lock(&self.copies).clear();
    }
}
