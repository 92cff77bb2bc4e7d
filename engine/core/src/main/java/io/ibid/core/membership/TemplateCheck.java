package io.ibid.core.membership;

import static io.ibid.core.membership.Placeholders.invalid;

import io.ibid.core.auth.Permissions;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.ColumnQuery;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Validates a template by filling it with samples, and records how it uses its placeholders. Immutable. */
final class TemplateCheck {
    private static final String POSITIVE =
            "may stand only after an IN that is not negated, so that a value which the set lacks never grants more";

    /** How often the rules name each set. */
    private final Map<String, Integer> uses = new LinkedHashMap<>();

    private final Set<String> claims = new TreeSet<>();
    private final Set<String> requiredClaims = new TreeSet<>();

    /** What the sets read of each collection. */
    private final TreeMap<String, FieldUse> reads = new TreeMap<>();

    TemplateCheck(List<SetDefinition> sets, Value.Struct rules) {
        sets.forEach(set -> uses.put(set.name(), 0));
        Value.Struct arguments = SetDefinition.arguments("", 0);
        for (SetDefinition set : sets) {
            try {
                checkQuery(set.query(), arguments);
            } catch (IbidException e) {
                String cause = e instanceof QueryException query ? query.bareText() : String.valueOf(e.getMessage());
                throw set.rejected(
                        e.code() == ErrorCode.QUERY_PARAMETER
                                ? cause + "; a set can use :user, :now and the sets before it"
                                : cause);
            }
            arguments = arguments.with(set.name(), Value.Array.EMPTY);
        }
        Permissions.parse(Placeholders.mapRules(rules, rule -> Placeholders.fill(rule, this::sample)));
        Value.Struct deepest = Placeholders.mapRules(rules, rule -> {
            checkRule(rule);
            return Placeholders.fill(
                    rule, (name, isList) -> uses.containsKey(name) ? deepestList() : sample(name, isList));
        });
        if (!sets.isEmpty()) {
            Permissions.parse(deepest); // so no value can push a rule beyond the parser's limit
        }
    }

    private void checkQuery(String query, Value.Struct arguments) {
        String text = Placeholders.fill(query, (name, isList) -> {
            if (uses.containsKey(name)) {
                throw invalid("a query names an earlier set as :" + name + ", and not as {{" + name + "}}");
            }
            return sample(name, isList);
        });
        ColumnQuery compiled = new ColumnQuery(text, arguments);
        reads.merge(compiled.collection(), compiled.read(), FieldUse::and);

        NegatedLists negated = NegatedLists.of(ColumnQuery.parse(text));
        for (String set : uses.keySet()) {
            if (negated.hasParameter(set)) {
                throw invalid(":" + set + " " + POSITIVE + "; write WHERE x IN :" + set);
            }
        }
        claims.stream().filter(claim -> negated.hasLiteral(marker(claim))).forEach(requiredClaims::add);
    }

    private void checkRule(String rule) {
        List<String> lists = new ArrayList<>();
        String text = Placeholders.fill(rule, (name, isList) -> {
            if (isList) {
                lists.add(name);
            } else if (uses.containsKey(name)) {
                throw misplaced(name, rule);
            }
            return sample(name, isList);
        });
        if (lists.isEmpty()) {
            return; // the rule may be in the legacy language, which has no IN
        }
        Expression condition = Parser.parseExpression(text);
        for (String name : lists) {
            uses.computeIfPresent(name, (set, count) -> count + 1);
            NegatedLists negated =
                    uses.containsKey(name) ? NegatedLists.of(condition) : NegatedLists.ofWholeLists(condition);
            if (negated.hasLiteral(marker(name))) {
                if (uses.containsKey(name)) {
                    throw misplaced(name, rule);
                }
                requiredClaims.add(name);
            }
        }
    }

    private static IbidException misplaced(String set, String rule) {
        return invalid("invalid permissions: the rule " + Json.write(Value.of(rule)) + ": the set {{" + set + "}} "
                + POSITIVE);
    }

    private Value sample(String name, boolean isList) {
        if (!uses.containsKey(name)) {
            claims.add(name);
        }
        return isList ? new Value.Array(List.of(marker(name))) : marker(name);
    }

    /** Returns a stand-in for a placeholder, which differs from the template's own literals. */
    private static Value marker(String name) {
        return Value.of(Placeholders.OPEN + name + "}}");
    }

    private static Value deepestList() {
        Value value = Value.of(-1);
        for (int level = 0; level <= SyncThreshold.SET_VALUE_LEVELS.value(); level++) {
            value = new Value.Array(List.of(value));
        }
        return value;
    }

    SortedSet<String> collections() {
        return new TreeSet<>(reads.keySet());
    }

    FieldUse readOf(String collection) {
        return reads.getOrDefault(collection, FieldUse.NOTHING);
    }

    int uses(String set) {
        return uses.getOrDefault(set, 0);
    }

    Set<String> setNames() {
        return uses.keySet();
    }

    /** Returns the placeholders that name no set. */
    Set<String> claims() {
        return claims;
    }

    /** Returns the claims for which an empty list could grant more than another one. */
    Set<String> requiredClaims() {
        return requiredClaims;
    }
}
