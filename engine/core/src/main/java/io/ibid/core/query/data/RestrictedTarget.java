package io.ibid.core.query.data;

import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that rejects the writes that a statement may not make, which fails the whole statement.
 *
 * <p>UPDATE, DELETE and EVICT find their documents in a {@link RestrictedSource}, so an error names only a readable
 * document, or an id that the statement supplied. INSERT needs only the write rule. Its outcome can reveal that an
 * unreadable document exists, but must not depend on that document's values.
 */
public final class RestrictedTarget extends WriteCheckedTarget {
    private final DocumentAccess access;
    private final WorkLimits limits;

    public RestrictedTarget(Target target, DocumentAccess access, WorkLimits limits) {
        super(target, access::mayWrite, "credential", true);
        this.access = access;
        this.limits = limits;
    }

    @Override
    public Source source() {
        return new RestrictedSource(target.source(), access, limits);
    }

    @Override
    public @Nullable DocumentId insert(
            String collection, Value.Struct document, Typing typing, Conflict policy, boolean initial) {
        Value given = document.get("_id");
        DocumentId id = given instanceof Value.Missing ? null : DocumentId.of(given);
        if (id == null || access.mayRead(collection, id)) {
            return super.insert(collection, document, typing, policy, initial);
        }
        check("insert", collection, id);
        // These two forms write only the fields that differ, so they would confirm a guess of the document's values.
        if (initial || policy == Conflict.UPDATE_LOCAL_DIFF) {
            throw denied("Cannot insert " + named(collection, id) + " with "
                    + (initial ? "INITIAL DOCUMENTS" : "DO UPDATE_LOCAL_DIFF")
                    + ": the credential may not read it; use DOCUMENTS with DO UPDATE or DO NOTHING");
        }
        DocumentId written = target.insert(collection, document, typing.withoutReading(), policy, false);
        target.warnings(); // discarded: they give the size of the merged document
        return written;
    }

    @Override
    public boolean mayEvict(String collection, DocumentId id) {
        return access.mayWrite(collection, id);
    }

    @Override
    public boolean evict(String collection, DocumentId id) {
        check("evict", collection, id);
        return target.evict(collection, id);
    }

    @Override
    public SystemTarget system() {
        throw denied("Cannot change a system: collection with a credential that has restricted permissions");
    }
}
