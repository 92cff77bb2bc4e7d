package io.ibid.core.sync.send;

import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.Message;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** How far a backfill is with what was sent of it, so that it can go on there when it breaks off. Loop only. */
final class Checkpoints {
    /** What the cursor had passed when the stream had so many bytes, as far as those are not sent. */
    private final ArrayDeque<Mark> marks = new ArrayDeque<>();

    private long appendedBytes;
    private long sentBytes;

    private record Mark(long end, long commit, DocumentKey document) {}

    void appended(int bytes) {
        appendedBytes += bytes;
    }

    /** All up to this document of the commit is in the stream, or need not be. */
    void passed(long commit, DocumentKey document) {
        Mark last = marks.peekLast();
        if (last != null && last.end() == appendedBytes) {
            marks.removeLast();
        }
        marks.add(new Mark(appendedBytes, commit, document));
    }

    /** The cursor goes back: what it had passed does not count. */
    void forget() {
        marks.clear();
    }

    void sent(int bytes) {
        sentBytes += bytes;
    }

    /** How far the partner is with what was sent; null when that is nothing new. */
    Message.@Nullable Milestone reached(Published snapshot) {
        Mark passed = null;
        while (!marks.isEmpty() && marks.element().end() <= sentBytes) {
            passed = marks.remove();
        }
        long readAt = snapshot.commitId();
        return passed == null
                ? null
                : new Message.Milestone(
                        passed.commit(),
                        passed.document(),
                        readAt,
                        snapshot.chainTail(readAt).orElseThrow());
    }
}
