package io.ibid.server.undo;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.store.undo.MistakeTable;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.AttachmentStore;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.server.database.ArchivedSpan;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The attachments that the server had before a mistake, and has erased since. Their tokens alone would bring them back,
 * because the server asks the devices for missing data. Confined to one thread at a time.
 *
 * @param span has the files of the archive's copy
 */
record ErasedBlobs(MistakeTable mistakes, ArchivedSpan span, AttachmentStore attachments) {

    /** Returns the blob of a token if it is erased in this state of the database, and otherwise null. */
    @Nullable
    AttachmentId find(Value.Struct token, Snapshot state) {
        AttachmentId id = AttachmentToken.idOf(token);
        return id == null || BlobTable.isWhole(state, id) || mistakes.blob(id) == null ? null : id;
    }

    /** Stores a blob again. The caller closes the result once a document refers to it. */
    HeldBlob restore(AttachmentId id) {
        byte[] content = Objects.requireNonNull(mistakes.blob(id));
        HeldBlob blob;
        try (Blobs.Reading file = content.length == 0 ? span.blobs().open(id.toString()) : null) {
            blob = attachments.add(file == null ? new ByteArrayInputStream(content) : streamOf(file));
        }
        if (!blob.id().equals(id)) {
            blob.close();
            throw new IbidException(
                    ErrorCode.STORE_ATTACHMENT_NOT_FOUND,
                    "the archive lacks the data of the attachment " + id + "; use --erased-attachments omit");
        }
        return blob;
    }

    private static InputStream streamOf(Blobs.Reading file) {
        return new InputStream() {
            private long position;

            @Override
            public int read() {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                int count = file.read(position, into, offset, length);
                position += count;
                return count == 0 && length > 0 ? -1 : count;
            }
        };
    }
}
