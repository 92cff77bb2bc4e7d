package io.ibid.core.store.image;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.Threshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which references to attachments are backed by access to their blob. Any writer that knows an attachment's id
 * can write a token for it. So a reference that a restricted writer may have added is marked as <i>unconfirmed</i>, and
 * gives no restricted reader access until the mark is removed. A reference without a mark is confirmed. See
 * docs/reference/permissions.md. Stateless.
 */
public final class ReferenceTrust {
    /** The value of a mark. Like a {@link SidePut}, it begins with a commit. */
    private static final byte[] MARK = {0};

    private ReferenceTrust() {}

    /** A document's token for a blob. */
    public record Reference(AttachmentId id, DocumentKey document) implements Comparable<Reference> {
        @Override
        public int compareTo(Reference other) {
            int byId = id.compareTo(other.id);
            return byId != 0 ? byId : document.compareTo(other.document);
        }
    }

    // ---- reading

    public static boolean isUnconfirmed(Image image, AttachmentId id, DocumentKey document) {
        return image.snapshot().get(markKey(id, document)) != null;
    }

    /** Returns the first unconfirmed references to one blob, or to any if the id is null. */
    public static List<Reference> unconfirmed(Image image, @Nullable AttachmentId id, Threshold max) {
        byte[] prefix = id == null ? Keys.attachments(Keys.UNCONFIRMED) : Keys.attachment(Keys.UNCONFIRMED, id);
        List<Reference> found = new ArrayList<>();
        try (Cursor cursor = image.snapshot().scan(prefix, Keys.after(prefix), false)) {
            while (!max.isReachedBy(found.size()) && cursor.next()) {
                found.add(referenceOf(cursor.key()));
            }
        }
        return found;
    }

    /** Returns the reference that the key of a mark, or of an undelivered blob, names. */
    public static Reference referenceOf(byte[] key) {
        return Corruption.read(key, () -> {
            ByteReader in = Keys.reader(key).skip(1 + AttachmentId.LENGTH);
            return new Reference(BlobTable.idOf(key), new DocumentKey(in.text(), DocumentId.readOrderedKey(in)));
        });
    }

    /**
     * Whether the holder of these permissions may read the blob: it may read everything, or a document with a confirmed
     * reference.
     */
    public static boolean mayRead(Image image, Permissions reader, AttachmentId id) {
        return reader.readsEverything()
                || References.first(
                                image,
                                id,
                                reader::mayReadSome,
                                key -> reader.mayRead(key.collection(), key.id()) && !isUnconfirmed(image, id, key))
                        != null;
    }

    /**
     * Whether a new reference by the holder of these permissions reveals nothing to it: it has uploaded the blob, or
     * may read it.
     */
    public static boolean mayRefer(Image image, Permissions writer, AttachmentId id) {
        return image.snapshot().get(uploadKey(id, writer)) != null || mayRead(image, writer, id);
    }

    /**
     * Whether a client may download the blob: it has uploaded the blob itself, or a query shows it a document with the
     * token. For a restricted client, that reference must be confirmed.
     */
    public static boolean mayDownload(Image image, String client, Permissions reader, AttachmentId id) {
        Predicate<DocumentKey> givesAccess = key -> reader.readsEverything()
                || (reader.mayRead(key.collection(), key.id()) && !isUnconfirmed(image, id, key));
        return References.firstStored(image, id, reader::mayReadSome, givesAccess) != null
                || image.snapshot().get(uploadKey(id, client, reader)) != null;
    }

    // ---- writing

    public static SidePut mark(AttachmentId id, DocumentKey document) {
        return new SidePut(markKey(id, document), new byte[0]);
    }

    public static SidePut confirmation(Reference reference) {
        return new SidePut(markKey(reference.id, reference.document), null);
    }

    /** Returns the {@linkplain Permissions#holder holder} of a login with sets, whose rules alone name no user. */
    public static Value holderOf(Grant login, Value template) {
        return new Value.Array(List.of(Value.of(login.provider()), Value.of(login.userId()), template));
    }

    /** Returns whether the user has supplied the blob under any login with sets. A session knows no template. */
    public static boolean hasUploaded(Image image, Grant login, AttachmentId id) {
        return image.snapshot().get(userKey(id, holderOf(login, Value.NULL))) != null;
    }

    private static byte[] userKey(AttachmentId id, Value holder) {
        return uploadKey(id, new Value.Array(((Value.Array) holder).elements().subList(0, 2)));
    }

    /** Records who has supplied the blob: this client, the holder of these permissions, and the user of a {@link #holderOf}. */
    public static List<SidePut> upload(AttachmentId id, String client, Permissions uploader) {
        List<SidePut> rows = new ArrayList<>();
        rows.add(new SidePut(uploadKey(id, uploader), new byte[0]));
        rows.add(new SidePut(uploadKey(id, client, uploader), new byte[0]));
        if (!uploader.holder().equals(uploader.toValue())) {
            rows.add(new SidePut(userKey(id, uploader.holder()), new byte[0]));
        }
        return rows;
    }

    /** Returns the removals of the rows that record who has supplied the blob. */
    public static List<SidePut> uploadRemovals(Image image, AttachmentId id) {
        byte[] prefix = Keys.attachment(Keys.UPLOAD, id);
        List<SidePut> removals = new ArrayList<>();
        try (Cursor cursor = image.snapshot().scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                removals.add(new SidePut(cursor.key(), null));
            }
        }
        return removals;
    }

    /**
     * Updates the marks of a document whose references change. A reference that stays keeps its state, regardless of
     * the writer.
     *
     * @param isTrusted whether the new references are confirmed
     */
    public static void write(
            Image base,
            Batch batch,
            DocumentKey document,
            Set<AttachmentId> before,
            Set<AttachmentId> after,
            boolean isTrusted) {
        for (AttachmentId id : before) {
            if (!after.contains(id) && isUnconfirmed(base, id, document) && !isUndelivered(base, id, document)) {
                batch.remove(markKey(id, document));
            }
        }
        for (AttachmentId id : after) {
            if (before.contains(id) || isUndelivered(base, id, document)) {
                continue;
            }
            if (!isTrusted) {
                batch.put(markKey(id, document), MARK);
            } else if (isUnconfirmed(base, id, document)) {
                batch.remove(markKey(id, document)); // left by a transaction that added the token and removed it again
            }
        }
    }

    /** Whether rows of an earlier reference exist, on which the effect of {@link #write} depends. */
    public static boolean hasPast(Image base, AttachmentId id, DocumentKey document) {
        return isUnconfirmed(base, id, document) || isUndelivered(base, id, document);
    }

    /** An undelivered token outlives the eviction of its document, and so does its state. */
    private static boolean isUndelivered(Image base, AttachmentId id, DocumentKey document) {
        return new UndeliveredBlobTable(base).get(id, document) != null;
    }

    /** Keeps the marks of an evicted document for its retained copy. */
    public static void retain(Image base, Batch batch, Record copy) {
        for (AttachmentId id : References.of(copy)) {
            if (isUnconfirmed(base, id, copy.key())) {
                batch.put(markKey(id, copy.key()), MARK);
            }
        }
    }

    /**
     * Returns the key of a mark. It has the collection's name, because a transaction marks a document before a new
     * collection has a number.
     */
    private static byte[] markKey(AttachmentId id, DocumentKey document) {
        return new ByteWriter()
                .bytes(Keys.attachment(Keys.UNCONFIRMED, id))
                .text(document.collection())
                .bytes(document.id().orderedKey())
                .toByteArray();
    }

    private static byte[] uploadKey(AttachmentId id, Permissions uploader) {
        return uploadKey(id, uploader.holder());
    }

    private static byte[] uploadKey(AttachmentId id, String client, Permissions uploader) {
        return uploadKey(id, new Value.Array(List.of(Value.of(client), uploader.holder())));
    }

    private static byte[] uploadKey(AttachmentId id, Value uploader) {
        return new ByteWriter()
                .bytes(Keys.attachment(Keys.UPLOAD, id))
                .bytes(Sha256.digest().digest(Cbor.encode(uploader)))
                .toByteArray();
    }
}
