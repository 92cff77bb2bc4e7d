package io.ibid.core.query.legacy;

import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Printer;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/**
 * Conditions of the older language as DQL: {@code &&}, {@code ||}, {@code !}, {@code ==}, {@code !=}, {@code <},
 * {@code <=}, {@code >}, {@code >=}, {@code contains(list or text, value)}, {@code starts_with}, {@code ends_with},
 * {@code regex}, paths like {@code a.b['c-d'][0]}, and arguments as {@code $args.name}. {@code x == null} holds for an
 * absent field too; every other comparison holds for none.
 */
public final class LegacyCondition {

    private LegacyCondition() {}

    /**
     * The condition as DQL, in which an argument {@code $args.name} is the parameter {@code :name}. An argument that is
     * null means the same as {@code null}.
     *
     * @param arguments by name; the DQL is executed with the same ones
     * @param collection whose documents are asked, so that a field of the same name stays a field; empty for none
     * @throws io.ibid.core.query.syntax.QueryException {@code query/invalid} or {@code query/parameter}, with the place
     *     in the older text
     */
    public static String toDql(String text, Value.Struct arguments, String collection) {
        Expression condition = new LegacyParser(text, arguments, collection).condition();
        return Printer.print(condition);
    }

    /**
     * A path of the older language as DQL.
     *
     * @param collection as in {@link #toDql}
     * @throws io.ibid.core.query.syntax.QueryException {@code query/invalid} with the place in the path
     */
    public static String pathToDql(String path, String collection) {
        return Printer.print(new LegacyParser(path, Value.Struct.EMPTY, collection).path());
    }

    /**
     * The steps of a path of the older language: a string for each field name, and an integer for each list index. The
     * first is a name.
     *
     * @throws io.ibid.core.query.syntax.QueryException {@code query/invalid} with the place in the path
     */
    public static List<Value> steps(String path) {
        List<Value> steps = new ArrayList<>();
        addSteps(new LegacyParser(path, Value.Struct.EMPTY, "").path(), steps);
        return steps;
    }

    private static void addSteps(Expression path, List<Value> steps) {
        switch (path) {
            case Expression.Names names -> names.names().forEach(name -> steps.add(Value.of(name)));
            case Expression.Member member -> {
                addSteps(member.base(), steps);
                steps.add(Value.of(member.name()));
            }
            case Expression.Subscript subscript -> {
                addSteps(subscript.base(), steps);
                steps.add(Value.of(subscript.index()));
            }
            default -> throw new AssertionError("not a path: " + path);
        }
    }
}
