package io.ibid.core.query.data;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that rejects the writes that a statement may not make, which fails the whole statement.
 *
 * <p>UPDATE, DELETE and EVICT find their documents in a {@link RestrictedSource}, so an error names only a readable
 * document, or an id that the statement supplied. INSERT needs only the write rule. Its outcome can reveal that an
 * unreadable document exists, but must not depend on that document's values.
 */
public record RestrictedTarget(Target target, DocumentAccess access, WorkLimits limits) implements Target {
    @Override
    public Source source() {
        return new RestrictedSource(target.source(), access, limits);
    }

    @Override
    public void expect(String collection, List<Value> documents) {
        target.expect(collection, documents);
    }

    @Override
    public @Nullable DocumentId insert(
            String collection, Value.Struct document, Typing typing, Conflict policy, boolean initial) {
        Value given = document.get("_id");
        if (given instanceof Value.Missing) {
            // The store generates the id. If it is forbidden, the caller undoes the write with the rest of the
            // statement.
            DocumentId generated = target.insert(collection, document, typing, policy, initial);
            if (generated != null && !access.mayWrite(collection, generated)) {
                throw denied("Cannot insert a document without an _id into " + collection
                        + ": the credential's write permissions do not cover a generated id");
            }
            return generated;
        }
        DocumentId id = DocumentId.of(given);
        requireWritable("insert", collection, id);
        if (access.mayRead(collection, id)) {
            return target.insert(collection, document, typing, policy, initial);
        }
        // These two forms write only the fields that differ, so they would confirm a guess of the document's values.
        if (initial || policy == Conflict.UPDATE_LOCAL_DIFF) {
            throw denied("Cannot insert " + named(collection, id) + " with "
                    + (initial ? "INITIAL DOCUMENTS" : "DO UPDATE_LOCAL_DIFF")
                    + ": the credential may not read it; use DOCUMENTS with DO UPDATE or DO NOTHING");
        }
        DocumentId written = target.insert(collection, document, typing, policy, false);
        target.warnings(); // discarded: they give the size of the merged document
        return written;
    }

    @Override
    public boolean update(String collection, DocumentId id, List<Modification> modifications, Typing typing) {
        requireWritable("update", collection, id);
        return target.update(collection, id, modifications, typing);
    }

    @Override
    public boolean delete(String collection, DocumentId id) {
        requireWritable("delete", collection, id);
        return target.delete(collection, id);
    }

    @Override
    public boolean evict(String collection, DocumentId id) {
        requireWritable("evict", collection, id);
        return target.evict(collection, id);
    }

    @Override
    public boolean giveUpRefused(String collection, DocumentId id) {
        return access.mayRead(collection, id)
                && access.mayWrite(collection, id)
                && target.giveUpRefused(collection, id);
    }

    @Override
    public SystemTarget system() {
        throw denied("Cannot change a system: collection with a credential that has restricted permissions");
    }

    @Override
    public List<Warning> warnings() {
        return target.warnings();
    }

    private void requireWritable(String operation, String collection, DocumentId id) {
        if (!access.mayWrite(collection, id)) {
            throw denied("Cannot " + operation + " " + named(collection, id)
                    + ": the credential's write permissions do not cover it");
        }
    }

    private static String named(String collection, DocumentId id) {
        return "document " + Json.write(id.value()) + " in " + collection;
    }

    private static IbidException denied(String message) {
        return new IbidException(ErrorCode.PERMISSION_DENIED, message);
    }
}
