package io.ibid.core.query.data;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A transaction that checks each INSERT, UPDATE and DELETE against write permissions. Confined to one statement. */
public class WriteCheckedTarget implements Target {
    final Target target;
    final BiPredicate<String, DocumentId> mayWrite;
    private final UnaryOperator<String> lack;
    private final boolean fails;
    private final List<Warning> forbidden = new ArrayList<>(0);

    /**
     * @param holder the owner of the permissions, as messages name it
     * @param fails whether a forbidden write fails the statement, or else is made with a warning
     */
    public WriteCheckedTarget(Target target, BiPredicate<String, DocumentId> mayWrite, String holder, boolean fails) {
        this(target, mayWrite, object -> "the " + holder + "'s write permissions do not cover " + object, fails);
    }

    /** @param lack explains why an object, such as "it", may not be written */
    public WriteCheckedTarget(
            Target target, BiPredicate<String, DocumentId> mayWrite, UnaryOperator<String> lack, boolean fails) {
        this.target = target;
        this.mayWrite = mayWrite;
        this.lack = lack;
        this.fails = fails;
    }

    @Override
    public void reportWorkTo(@Nullable WorkLimits limits) {
        target.reportWorkTo(limits);
    }

    @Override
    public Source source() {
        return target.source();
    }

    @Override
    public void expect(String collection, List<Value> documents) {
        target.expect(collection, documents);
    }

    @Override
    public @Nullable DocumentId insert(
            String collection, Value.Struct document, Typing typing, Conflict policy, boolean initial) {
        Value given = document.get("_id");
        if (fails && !(given instanceof Value.Missing)) {
            check("insert", collection, DocumentId.of(given));
            return target.insert(collection, document, typing, policy, initial);
        }
        DocumentId written = target.insert(collection, document, typing, policy, initial);
        if (written != null && !mayWrite.test(collection, written)) {
            if (fails) { // the caller undoes the write with the rest of the statement
                throw denied("Cannot insert a document without an _id into " + collection + ": "
                        + lack.apply("a generated id"));
            }
            warn(collection, written);
        }
        return written;
    }

    @Override
    public boolean update(String collection, DocumentId id, List<Modification> modifications, Typing typing) {
        check("update", collection, id);
        return target.update(collection, id, modifications, typing);
    }

    @Override
    public boolean delete(String collection, DocumentId id) {
        check("delete", collection, id);
        return target.delete(collection, id);
    }

    @Override
    public boolean mayDelete(String collection, DocumentId id) {
        return mayWrite.test(collection, id) && target.mayDelete(collection, id);
    }

    @Override
    public boolean evict(String collection, DocumentId id) {
        return target.evict(collection, id);
    }

    @Override
    public boolean giveUp(String collection, DocumentId id, @Nullable String userId) {
        return target.giveUp(collection, id, userId);
    }

    @Override
    public boolean isMergedWithCarried(String collection, DocumentId id, @Nullable String userId) {
        return target.isMergedWithCarried(collection, id, userId);
    }

    @Override
    public boolean giveUpCarried(String collection, DocumentId id) {
        return target.giveUpCarried(collection, id);
    }

    @Override
    public boolean giveUpContent(String collection, DocumentId id, @Nullable String userId, String attachmentId) {
        return target.giveUpContent(collection, id, userId, attachmentId);
    }

    @Override
    public boolean dismissLoss(String rowId) {
        return target.dismissLoss(rowId);
    }

    @Override
    public SystemTarget system() {
        return target.system();
    }

    @Override
    public List<Warning> warnings() {
        List<Warning> all = new ArrayList<>(forbidden);
        forbidden.clear();
        all.addAll(target.warnings());
        return all;
    }

    final void check(String operation, String collection, DocumentId id) {
        if (mayWrite.test(collection, id)) {
            return;
        }
        if (fails) {
            throw denied("Cannot " + operation + " " + named(collection, id) + ": " + lack.apply("it"));
        }
        warn(collection, id);
    }

    private void warn(String collection, DocumentId id) {
        forbidden.add(new Warning(
                id.value(),
                "Other peers will refuse the change of " + named(collection, id) + ": " + lack.apply("it")));
    }

    static String named(String collection, DocumentId id) {
        return "document " + Json.write(id.value()) + " in " + collection;
    }

    static IbidException denied(String message) {
        return new IbidException(ErrorCode.PERMISSION_DENIED, message);
    }
}
