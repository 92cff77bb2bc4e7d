package io.ibid.core.attachment.store;

import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.RecordScan;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Tag;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the tokens that documents hold as ordinary objects: in an array, without a declaration in strict mode, or
 * without {@code metadata}, as an upload returns them. The table of references lacks these tokens. But their blobs can
 * be downloaded, so an erasure must spare them. The first call reads all documents. One thread at a time, off the loop.
 */
final class PlainAttachmentTokens {
    private final BlobTable table;
    private final Supplier<Published> published;

    /** Lists only the blobs that are here. Null until the first call. */
    private @Nullable SortedMap<AttachmentId, DocumentKey> documents;

    PlainAttachmentTokens(BlobTable table, Supplier<Published> published) {
        this.table = table;
        this.published = published;
    }

    /** Returns a document with such a token of the blob, or null. */
    @Nullable
    DocumentKey documentOf(AttachmentId id) {
        if (documents == null) {
            documents = search();
        }
        return documents.get(id);
    }

    private SortedMap<AttachmentId, DocumentKey> search() {
        SortedMap<AttachmentId, DocumentKey> found = new TreeMap<>();
        try (Published now = published.get()) {
            for (String collection : now.image().existing(null)) {
                try (RecordScan records = now.records(collection)) {
                    for (Record record = records.next(); record != null; record = records.next()) {
                        add(record, found);
                    }
                }
            }
        }
        return found;
    }

    private void add(Record record, SortedMap<AttachmentId, DocumentKey> found) {
        if (record.isTombstone()) {
            return;
        }
        for (AttachmentId id : record.guarded(() -> collect(record.view(), new ArrayList<>()))) {
            if (!found.containsKey(id) && table.head(id) != null) {
                found.put(id, record.key());
            }
        }
    }

    private static List<AttachmentId> collect(View value, List<AttachmentId> ids) {
        if (value.tag() == Tag.ATTACHMENT) {
            return ids;
        }
        View name = value.isStruct() && value.field("len") != null ? value.field("id") : null;
        AttachmentId id =
                name != null && name.toValue() instanceof Value.Text(String text) ? AttachmentId.parse(text) : null;
        if (id != null) {
            ids.add(id);
        }
        for (int i = 0; i < value.size(); i++) {
            collect(value.isArray() ? value.element(i) : value.child(i), ids);
        }
        return ids;
    }
}
