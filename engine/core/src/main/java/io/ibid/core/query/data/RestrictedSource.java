package io.ibid.core.query.data;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A source that holds only the documents that a statement may read. Every plan reads through {@link Source}, so no plan
 * can see more.
 *
 * <p>The store's statistics count unreadable documents too, and an estimate for a value would reveal whether one of
 * them has that value. A collection that is not wholly readable therefore has nominal estimates, which depend only on
 * the shape of a span. So neither the numbers of EXPLAIN nor the choice of a plan depend on unreadable documents. Index
 * definitions are not hidden from the planner.
 *
 * @param limits checked while unreadable documents are skipped
 */
public record RestrictedSource(Source source, DocumentAccess access, WorkLimits limits) implements Source {
    private static final long NOMINAL_DOCUMENTS = 10_000;
    private static final double EQUAL_KEY_SHARE = 0.01;
    private static final double BOUND_SHARE = 0.2;

    @Override
    public Rows scan(String collection, Span ids, boolean reverse, Typing typing) {
        if (!access.mayReadSome(collection)) {
            return new NoRows();
        }
        Rows rows = source.scan(collection, ids, reverse, typing);
        return access.mayReadAll(collection)
                ? rows
                : new ReadableRows(rows, row -> isReadable(collection, row.documentId()));
    }

    private boolean isReadable(String collection, DocumentId id) {
        limits.check();
        return access.mayRead(collection, id);
    }

    @Override
    public @Nullable Row find(String collection, DocumentId id, Typing typing) {
        return access.mayRead(collection, id) ? source.find(collection, id, typing) : null;
    }

    @Override
    public boolean readsAll(String collection) {
        return access.mayReadAll(collection);
    }

    @Override
    public long count(String collection) {
        if (access.mayReadAll(collection)) {
            return source.count(collection);
        }
        long count = 0;
        try (Rows rows = scan(collection, Typing.FLEXIBLE)) {
            while (rows.next() != null) {
                count++;
            }
        }
        return count;
    }

    @Override
    public long countIncomplete(String collection, Typing typing, WorkLimits limits) {
        return access.mayReadAll(collection)
                ? source.countIncomplete(collection, typing, limits)
                : Source.super.countIncomplete(collection, typing, limits);
    }

    @Override
    public boolean mayHaveHusks(String collection) {
        return source.mayHaveHusks(collection);
    }

    @Override
    public Source withHusks() {
        return new RestrictedSource(source.withHusks(), access, limits);
    }

    @Override
    public IndexCatalogue indexes() {
        return source.indexes();
    }

    @Override
    public IndexRows scanIndex(IndexShape index, Span span, boolean reverse, Typing typing, WorkLimits limits) {
        IndexRows entries = source.scanIndex(index, span, reverse, typing, limits);
        return access.mayReadAll(index.collection())
                ? entries
                : new ReadableEntries(entries, id -> isReadable(index.collection(), id));
    }

    @Override
    public InvertedReader openInverted(IndexShape index, Typing typing, WorkLimits limits) {
        InvertedReader reader = source.openInverted(index, typing, limits);
        return access.mayReadAll(index.collection())
                ? reader
                : new ReadableIndex(
                        reader, id -> isReadable(index.collection(), DocumentId.readOrderedKey(new ByteReader(id))));
    }

    @Override
    public long estimate(String collection) {
        return access.mayReadAll(collection) ? source.estimate(collection) : NOMINAL_DOCUMENTS;
    }

    @Override
    public long estimate(String collection, Span ids) {
        return access.mayReadAll(collection) ? source.estimate(collection, ids) : nominal(ids);
    }

    @Override
    public boolean hasOnlyOffset(IndexShape index, Span span, int minutes, WorkLimits limits) {
        return access.mayReadAll(index.collection()) && source.hasOnlyOffset(index, span, minutes, limits);
    }

    @Override
    public long estimate(IndexShape index, Span span) {
        return access.mayReadAll(index.collection()) ? source.estimate(index, span) : nominal(span);
    }

    private static long nominal(Span span) {
        double share = Math.pow(EQUAL_KEY_SHARE, span.equal().size())
                * (span.low() == null ? 1 : BOUND_SHARE)
                * (span.high() == null ? 1 : BOUND_SHARE);
        return Math.max(1, Math.round(share * NOMINAL_DOCUMENTS));
    }

    @Override
    public @Nullable List<Value.Struct> system(String name) {
        if (!access.readsEverything() && !access.systemNames().contains(name)) {
            throw new IbidException(
                    ErrorCode.PERMISSION_DENIED,
                    "Cannot read system:" + name + ": a credential that may not read everything can read only system:"
                            + String.join(", system:", access.systemNames()));
        }
        List<Value.Struct> rows = source.system(name);
        return rows == null
                ? null
                : rows.stream()
                        .filter(row ->
                                access.mayReadSystemRow(name, row) && (access.readsEverything() || isListed(row)))
                        .toList();
    }

    /** Returns whether a row about a collection or an index is visible. */
    private boolean isListed(Value.Struct row) {
        if (row.get("collection") instanceof Value.Text(String collection)) {
            return access.mayReadSome(collection);
        }
        if (row.get("name") instanceof Value.Text(String name)) {
            return row.get("datasource").equals(Value.of("system"))
                    ? access.systemNames().contains(name)
                    : access.mayReadAll(name) || hasReadableDocument(name);
        }
        return true;
    }

    private boolean hasReadableDocument(String collection) {
        try (Rows rows = scan(collection, Typing.FLEXIBLE)) {
            return rows.next() != null;
        }
    }

    @Override
    public List<String> systemNames() {
        return access.readsEverything() ? source.systemNames() : access.systemNames();
    }

    private static final class NoRows implements Rows {
        @Override
        public @Nullable Row next() {
            return null;
        }

        @Override
        public void close() {}
    }

    private record ReadableRows(Rows rows, Predicate<Row> readable) implements Rows {
        @Override
        public @Nullable Row next() {
            return rows.next(readable);
        }

        /**
         * Tests readability first, because an error or a warning of the statement's condition could quote the document.
         */
        @Override
        public @Nullable Row next(Predicate<Row> test) {
            return rows.next(readable.and(test));
        }

        @Override
        public void close() {
            rows.close();
        }
    }

    private record ReadableIndex(InvertedReader reader, Predicate<byte[]> readable) implements InvertedReader {
        @Override
        public Postings postings(Span span) {
            return new ReadablePostings(reader.postings(span), readable);
        }

        @Override
        public Postings loose() {
            return new ReadablePostings(reader.loose(), readable);
        }

        @Override
        public boolean isExact() {
            return reader.isExact();
        }

        @Override
        public boolean vouchesFor(byte[] id) {
            return reader.vouchesFor(id);
        }

        @Override
        public @Nullable Row row(byte[] id) {
            return readable.test(id) ? reader.row(id) : null;
        }

        @Override
        public void close() {
            reader.close();
        }
    }

    private record ReadablePostings(Postings postings, Predicate<byte[]> readable) implements Postings {
        @Override
        public boolean next() {
            while (postings.next()) {
                if (readable.test(postings.id())) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public boolean seek(byte[] id) {
            return postings.seek(id) && (readable.test(postings.id()) || next());
        }

        @Override
        public byte[] id() {
            return postings.id();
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

        @Override
        public void close() {
            postings.close();
        }
    }

    private record ReadableEntries(IndexRows entries, Predicate<DocumentId> readable) implements IndexRows {
        @Override
        public boolean next() {
            while (entries.next()) {
                if (readable.test(entries.id())) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public Value key(int i) {
            return entries.key(i);
        }

        @Override
        public DocumentId id() {
            return entries.id();
        }

        @Override
        public boolean isExact() {
            return entries.isExact();
        }

        @Override
        public @Nullable Row row() {
            return entries.row();
        }

        @Override
        public boolean reset(Span span) {
            return entries.reset(span);
        }

        @Override
        public boolean isSortedInMemory() {
            return entries.isSortedInMemory();
        }

        @Override
        public void close() {
            entries.close();
        }
    }
}
