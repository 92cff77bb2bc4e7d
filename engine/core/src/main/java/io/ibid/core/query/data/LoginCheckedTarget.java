package io.ibid.core.query.data;

import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that checks a device's writes against its own login. Apps insert their INITIAL documents at each start,
 * whoever is logged in, so a forbidden one does not fail, but stays on the device. Confined to one statement.
 */
public final class LoginCheckedTarget extends WriteCheckedTarget {

    public LoginCheckedTarget(
            Target target, BiPredicate<String, DocumentId> mayWrite, UnaryOperator<String> lack, boolean fails) {
        super(target, mayWrite, lack, fails);
    }

    @Override
    public @Nullable DocumentId insert(
            String collection, Value.Struct document, Typing typing, Conflict policy, boolean initial) {
        if (policy == Conflict.NOTHING && !initial && isForbiddenAndStored(collection, document.get("_id"), typing)) {
            return null; // the statement writes nothing, and so needs no right
        }
        return initial
                ? target.seed(collection, document, typing, id -> mayWrite.test(collection, id))
                : super.insert(collection, document, typing, policy, false);
    }

    private boolean isForbiddenAndStored(String collection, Value id, Typing typing) {
        return !(id instanceof Value.Missing)
                && !mayWrite.test(collection, DocumentId.of(id))
                && source().find(collection, DocumentId.of(id), typing) != null;
    }
}
