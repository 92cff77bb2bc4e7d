package io.ibid.core.query.preparation;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.data.Navigation;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Printer;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * The only element of a list, such as {@code IN (:ids)}. If its argument is an array, the author has meant the elements
 * of that array, and the negated test would hold for every document.
 *
 * @param remedy the message of the error
 */
public record ArrayArgument(Expression element, String remedy) {

    /** Returns the element of {@code IN (…)} or {@code IN […]} that must be no array, if there is one. */
    static List<ArrayArgument> ofList(List<Expression> elements) {
        if (!isOneArgument(elements)) {
            return List.of();
        }
        String name = Printer.print(elements.getFirst());
        return List.of(new ArrayArgument(
                elements.getFirst(),
                "the only element of this list is the array " + name + "; write IN " + name + ", or = " + name
                        + " to compare whole arrays"));
    }

    /** Returns the element of {@code USE IDS} that must be no array, if there is one. */
    static List<ArrayArgument> ofIds(List<Expression> ids) {
        if (!isOneArgument(ids)) {
            return List.of();
        }
        String name = Printer.print(ids.getFirst());
        return List.of(new ArrayArgument(
                ids.getFirst(),
                "USE IDS takes the array " + name + " as one id; write USE IDS LIST " + name + ", or WHERE _id = "
                        + name + " for an id that is an array"));
    }

    private static boolean isOneArgument(List<Expression> elements) {
        return elements.size() == 1 && isArgument(elements.getFirst());
    }

    /** Returns whether an expression is a parameter, or a member of one. */
    private static boolean isArgument(Expression expression) {
        return expression instanceof Expression.Member member
                ? isArgument(member.base())
                : expression instanceof Expression.Parameter;
    }

    /** Returns the value of an expression that {@link #isArgument}. */
    private static Value valueOf(Expression argument, Value.Struct arguments) {
        return argument instanceof Expression.Member member
                ? Navigation.member(valueOf(member.base(), arguments), member.name())
                : arguments.get(((Expression.Parameter) argument).name());
    }

    /** @throws QueryException {@code query/evaluation} if the argument is an array */
    public void check(Value.Struct arguments, String text) {
        if (valueOf(element, arguments) instanceof Value.Array) {
            throw QueryException.at(ErrorCode.QUERY_EVALUATION, remedy, text, element.at());
        }
    }
}
