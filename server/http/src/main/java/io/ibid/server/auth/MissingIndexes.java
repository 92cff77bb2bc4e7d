package io.ibid.server.auth;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rules;
import io.ibid.core.membership.SetValues;
import io.ibid.core.query.ColumnQuery;
import io.ibid.core.query.Criterion;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.syntax.Notation;
import io.ibid.core.query.syntax.TokenKind;
import io.ibid.core.store.read.IdLookup;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.diagnosis.Finding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the indexes that the rules and sets of logins lack in one snapshot. Confined to one thread. */
final class MissingIndexes {
    /** Without sets, rights change rarely, so the scan of a smaller collection is not worth a finding. */
    static final long DOCUMENTS_MIN_WITHOUT_SETS = 10_000;

    private final Source source;

    /** Most users have the same queries, so each is examined only until it has given one user a value. */
    private final Set<String> examinedQueries = new HashSet<>();

    MissingIndexes(Source source) {
        this.source = source;
    }

    List<Finding> of(EvaluatedRights.Filled rights, Grant login) {
        List<Finding> findings = ofSets(rights.sets(), login);
        Permissions permissions = rights.permissions();
        long documentsMin = rights.sets().isEmpty() ? DOCUMENTS_MIN_WITHOUT_SETS : 1;
        for (Rules rules : List.of(permissions.read(), permissions.write())) {
            for (String collection : rules.collections()) {
                Set<Path> fields = source.count(collection) < documentsMin
                        ? null
                        : IdLookup.missingIndexes(rules, collection, source.indexes());
                if (fields != null) {
                    fields.forEach(field -> findings.add(finding(collection, field)));
                }
            }
        }
        return findings;
    }

    private List<Finding> ofSets(List<SetValues> sets, Grant login) {
        List<Finding> findings = new ArrayList<>();
        Value.Struct arguments =
                Value.Struct.of(Map.of("user", Value.of(login.userId()), "now", Value.of(login.issuedAtMs())));
        for (SetValues set : sets) {
            if (source.count(set.collection()) > 0 && !examinedQueries.contains(set.query())) {
                unindexedFields(new ColumnQuery(set.query(), arguments), arguments)
                        .forEach(field -> findings.add(finding(set.collection(), field)));
            }
            if (!set.values().isEmpty()) {
                examinedQueries.add(set.query());
            }
            arguments = arguments.with(set.name(), new Value.Array(set.values()));
        }
        return findings;
    }

    /** Prefers the conditions on the user and on earlier sets, since one such as {@code role = 'admin'} selects many users' documents. */
    private List<Path> unindexedFields(ColumnQuery query, Value.Struct arguments) {
        Set<Value> ofUser = new HashSet<>();
        for (int i = 0; i < arguments.size(); i++) {
            ofUser.addAll(
                    arguments.value(i) instanceof Value.Array(List<Value> values)
                            ? values
                            : List.of(arguments.value(i)));
        }
        List<List<Criterion>> personal = query.criteria().stream()
                .filter(criteria ->
                        criteria.isEmpty() || criteria.stream().anyMatch(criterion -> listsSome(criterion, ofUser)))
                .toList();
        return (personal.isEmpty() ? query.criteria() : personal)
                .stream()
                        .map(criteria -> criteria.stream()
                                .map(Criterion::path)
                                .distinct()
                                .filter(field -> !isIndexed(query, field))
                                .toList())
                        .min(Comparator.comparingInt(List::size))
                        .orElse(List.of());
    }

    private static boolean listsSome(Criterion criterion, Set<Value> values) {
        return criterion instanceof Criterion.OneOf list
                && (list.values().isEmpty() || !Collections.disjoint(values, list.values()));
    }

    /** Returns whether an index has the field, after only such keys as the query compares for equality too. */
    private boolean isIndexed(ColumnQuery query, Path field) {
        List<Path> compared = query.criteria().stream()
                .filter(criteria -> criteria.size() == 1 && criteria.getFirst() instanceof Criterion.OneOf)
                .map(criteria -> criteria.getFirst().path())
                .toList();
        return field.keys().equals(List.of("_id"))
                || source.indexes().of(query.collection()).stream().anyMatch(index -> {
                    List<Path> keys =
                            index.keys().stream().map(IndexShape.Key::path).toList();
                    return keys.contains(field) && compared.containsAll(keys.subList(0, keys.indexOf(field)));
                });
    }

    private Finding finding(String collection, Path field) {
        String message = "Permissions select the documents of " + collection + " by " + field
                + ", which has no index, so the server scans the collection.";
        String keys = field.keys().stream().map(MissingIndexes::identifier).collect(Collectors.joining("."));
        String statement = "CREATE INDEX " + identifier(freeName(collection, field)) + " ON " + identifier(collection)
                + " (" + keys + ")";
        return new Finding(Cause.MISSING_INDEX, message, null, null, collection, "Run " + statement, null);
    }

    private String freeName(String collection, Path field) {
        List<String> taken = Stream.concat(
                        source.indexes().of(collection).stream(), source.indexes().inverted(collection).stream())
                .map(IndexShape::name)
                .toList();
        String stem = collection + "_by_" + String.join("_", field.keys()).replaceFirst("^_", "");
        String name = stem;
        for (int suffix = 2; taken.contains(name); suffix++) {
            name = stem + "_" + suffix;
        }
        return name;
    }

    /** Quotes a name only if DQL needs that, because a shell would run what stands between backticks. */
    private static String identifier(String name) {
        boolean isReserved = Stream.of(TokenKind.values())
                .anyMatch(kind -> kind.isReserved() && kind.name().equalsIgnoreCase(name));
        if (name.matches("[A-Za-z_][A-Za-z0-9_]*") && !isReserved) {
            return name;
        }
        StringBuilder quoted = new StringBuilder();
        Notation.name(quoted, name);
        return quoted.toString();
    }
}
