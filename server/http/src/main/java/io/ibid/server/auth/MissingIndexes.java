package io.ibid.server.auth;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rules;
import io.ibid.core.membership.SetValues;
import io.ibid.core.query.ColumnQuery;
import io.ibid.core.query.Criterion;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Source;
import io.ibid.core.store.read.IdLookup;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.runtime.diagnosis.Finding;
import io.ibid.runtime.diagnosis.IndexFinding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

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
        return IndexFinding.of("Permissions", collection, field, source.indexes());
    }
}
