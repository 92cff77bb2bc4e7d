package io.ibid.core.query.preparation;

import io.ibid.core.query.syntax.Command.Step;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Notation;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * The path of an assignment, whose keys may be parameters.
 *
 * @param prefix the keys before the first parameter
 * @param rest the steps from that parameter on
 */
public record PathTemplate(Path prefix, List<Step> rest) {
    static PathTemplate of(List<Step> steps) {
        Path prefix = Path.ROOT;
        while (prefix.depth() < steps.size() && steps.get(prefix.depth()) instanceof Step.Name(String name)) {
            prefix = prefix.child(name);
        }
        return new PathTemplate(prefix, List.copyOf(steps.subList(prefix.depth(), steps.size())));
    }

    public boolean hasParameters() {
        return !rest.isEmpty();
    }

    /** @param text the statement, for messages */
    public Path resolve(Value.Struct arguments, String text) {
        Path path = prefix;
        for (Step step : rest) {
            path = path.child(
                    switch (step) {
                        case Step.Name(String name) -> name;
                        case Expression.Parameter key -> key.asKey(arguments, text);
                    });
        }
        return path;
    }

    /** Returns the steps after the prefix as they are written. */
    public String restText() {
        StringBuilder text = new StringBuilder();
        for (Step step : rest) {
            switch (step) {
                case Step.Name(String name) -> Notation.name(text.append('.'), name);
                case Expression.Parameter key ->
                    text.append("[:").append(key.name()).append(']');
            }
        }
        return text.toString();
    }
}
