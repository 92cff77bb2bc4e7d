package io.ibid.core.query.cursor;

import io.ibid.core.query.data.Postings;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Postings that the index has in id order, so that those between two wanted ids are never read. */
final class StreamedPostings implements TermPostings {
    private final Postings postings;
    private final Profiler.Meter meter;

    /** Empty before the first document, and null after the last. */
    private byte @Nullable [] id = {};

    StreamedPostings(Postings postings, Profiler.Meter meter) {
        this.postings = postings;
        this.meter = meter;
    }

    @Override
    public byte @Nullable [] seek(byte[] from) {
        if (isBefore(from)) { // one step often suffices, and is cheaper than a seek
            meter.start();
            moved(postings.next());
            if (isBefore(from)) {
                meter.start();
                moved(postings.seek(from));
            }
        }
        return id;
    }

    private boolean isBefore(byte[] from) {
        return id != null && Arrays.compareUnsigned(id, from) < 0;
    }

    private void moved(boolean found) {
        meter.entry(found);
        id = found ? postings.id() : null;
    }

    @Override
    public int occurrences(int key) {
        return postings.occurrences(key);
    }

    @Override
    public int words(int key) {
        return postings.words(key);
    }

    @Override
    public boolean isNested(int key) {
        return postings.isNested(key);
    }
}
