package io.ibid.core.store.change;

import io.ibid.core.index.IndexSet;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.image.FeedSet;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying a change: the batch to write, and the store's state after it. For a change in parts, the batch
 * holds only the remainder. Immutable.
 *
 * @param evictions the number of entries in the table of evicted documents
 * @param evicts whether documents were evicted
 * @param evictedInPlace the stored documents that have lost a version which remote peers may know them to have
 * @param touched null if the touched documents must be read back from the change index
 */
public record Applied(
        Batch batch,
        Metadata.Head head,
        Metadata.Identity identity,
        long evictions,
        IndexSet indexes,
        FeedSet feeds,
        @Nullable List<Touch> touched,
        SortedSet<String> collections,
        boolean evicts,
        List<DocumentKey> evictedInPlace,
        List<DocumentKey> repairs,
        List<AttachmentId> newReferences,
        List<DocumentKey> withManyWriters) {}
