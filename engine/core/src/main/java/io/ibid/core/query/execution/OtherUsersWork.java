package io.ibid.core.query.execution;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.access.Access;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.data.SystemTarget;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a DELETE of {@code system:undelivered} from giving up the work of a user who is not logged in, unless its
 * condition asks for such work. A screen that still shows a former user's row would otherwise destroy it.
 */
final class OtherUsersWork {
    private static final String USER = "user_id";
    private static final String REASON = "reason";
    private static final Value OTHER_USER = Value.of("otherUser");

    private OtherUsersWork() {}

    /**
     * @param selection selects the rows of the DELETE
     * @param loggedIn null while nobody is logged in
     * @throws IbidException if the row is another user's, and the statement does not evidently mean that
     */
    static void requireMeant(Value.Struct row, Access selection, @Nullable String loggedIn) {
        if (!(row.get(USER) instanceof Value.Text(String author)) || author.isEmpty() || author.equals(loggedIn)) {
            return;
        }
        List<Expression> conditions = conditionsOf(selection);
        boolean testsUser = FieldUse.of(0, conditions).paths().contains(Path.of(USER));
        boolean asksForOtherUsers =
                row.get(REASON).equals(OTHER_USER) && conditions.stream().anyMatch(OtherUsersWork::namesReason);
        if (!testsUser && !asksForOtherUsers) {
            throw new IbidException(
                    ErrorCode.PERMISSION_DENIED,
                    "Cannot give up the work on document " + Json.write(row.get("document_id")) + " in "
                            + Json.write(row.get("collection")) + ": it belongs to the user "
                            + Json.write(row.get(USER))
                            + ", who is not logged in. Add user_id = :user to the condition to say whose work is meant");
        }
    }

    static IbidException mergedWithCarried(Value.Struct row) {
        return new IbidException(
                ErrorCode.QUERY_EXECUTION,
                "Cannot give up the work on document " + Json.write(row.get("document_id")) + " in "
                        + Json.write(row.get("collection"))
                        + ": it is merged with changes of other devices that no server is known to have. Sync with the"
                        + " server first, or begin the statement with /*+ {\"#discard_carried\": true} */ to discard those too");
    }

    /** Whether a DELETE means the carried work of other devices too. One that gives up the user's work must spare it. */
    static boolean asksForCarried(Access selection) {
        return FieldUse.of(0, conditionsOf(selection)).paths().contains(Path.of(SystemTarget.CARRIED));
    }

    private static List<Expression> conditionsOf(Access selection) {
        return selection.conditions().stream()
                .map(condition -> condition.test().expression())
                .toList();
    }

    private static boolean namesReason(Expression condition) {
        return switch (condition) {
            case Expression.Operation test ->
                test.operator() == Expression.Operator.EQUAL && (isReason(test.left()) || isReason(test.right()));
            case Expression.InList test -> !test.negated() && isReason(test.operand());
            case Expression.InArray test -> !test.negated() && isReason(test.operand());
            default -> false;
        };
    }

    private static boolean isReason(Expression operand) {
        return operand instanceof Expression.Field field && field.path().equals(Path.of(REASON));
    }
}
