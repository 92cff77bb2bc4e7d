package io.ibid.core.attachment;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The beginnings of chunks whose transfer was interrupted, for a slow link may never last for a whole chunk. They are
 * not verified yet, so only the remote peer that sent one may complete it. Loop only.
 */
final class PartialChunks {
    private record Key(String peer, AttachmentId id, int chunk) {}

    private final LinkedHashMap<Key, Source.Pieces> kept = new LinkedHashMap<>();

    void keep(AttachmentPeer peer, AttachmentId id, int chunk, Source.Pieces pieces) {
        if (pieces.filled() > 0 && peer.link().sendsReceipts()) {
            if (ChannelThreshold.ATTACHMENT_PARTIAL_CHUNKS.isReachedBy(kept.size())) {
                kept.pollFirstEntry();
            }
            kept.put(new Key(peer.name(), id, chunk), pieces);
        }
    }

    Source.@Nullable Pieces take(AttachmentPeer peer, AttachmentId id, int chunk) {
        return kept.isEmpty() ? null : kept.remove(new Key(peer.name(), id, chunk));
    }
}
