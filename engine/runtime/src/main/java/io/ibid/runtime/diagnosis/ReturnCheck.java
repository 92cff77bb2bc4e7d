package io.ibid.runtime.diagnosis;

import io.ibid.core.auth.Rules;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.IndexCatalogue;
import io.ibid.core.query.data.Source;
import io.ibid.core.store.read.IdLookup;
import io.ibid.core.sync.peer.Recipient;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the large collections of which a device receives a part, and whose every change its server reads for it. */
final class ReturnCheck {

    /** The scan of a smaller collection is not worth a finding. */
    private static final long DOCUMENTS_MIN = 10_000;

    /** The devices of a fleet have similar queries, so a sample stands for the others. */
    private static final int DEVICES_MAX = 1_000;

    private ReturnCheck() {}

    /** @param devices the connected ones, and those that are away */
    static List<Finding> findings(List<Recipient> devices, Source source) {
        List<Finding> findings = new ArrayList<>();
        for (Recipient device : devices.subList(0, Math.min(devices.size(), DEVICES_MAX))) {
            Rules rules = device.remote().presentPermissions().read();
            device.queries().stream()
                    .filter(query -> !query.isSystem() && source.count(query.collection()) >= DOCUMENTS_MIN)
                    .collect(Collectors.groupingBy(SubscriptionQuery::collection, TreeMap::new, Collectors.toList()))
                    .forEach(
                            (collection, queries) -> findings.addAll(of(collection, rules, queries, source.indexes())));
        }
        return findings;
    }

    private static List<Finding> of(
            String collection, Rules rules, List<SubscriptionQuery> queries, IndexCatalogue indexes) {
        if (rules.coversAll(collection)) {
            if (queries.stream().anyMatch(SubscriptionQuery::isUnfiltered)) {
                return List.of(); // the device needs every change
            }
        } else if (IdLookup.missingIndexes(rules, collection, indexes) != null) {
            return List.of(); // the rules serve, and the diagnosis of permissions names an index that they lack
        }
        SortedSet<Path> missing = IdLookup.missingIndexes(queries, collection, indexes);
        if (missing != null) {
            return missing.stream()
                    .map(field -> IndexFinding.of("Subscriptions", collection, field, indexes))
                    .toList();
        }
        SubscriptionQuery example = queries.stream()
                .filter(query -> query.idCriteria().isEmpty())
                .findFirst()
                .orElseThrow();
        String text = example.canonicalText();
        return List.of(new Finding(
                Cause.RETURN_SCANS,
                "For each device that returns, the server reads every change of " + collection
                        + ", because neither the read rules nor all subscriptions select by _id.",
                null,
                null,
                collection,
                null,
                "One such subscription is " + text.substring(0, SyncThreshold.QUOTED_CHARS.cap(text.length()))));
    }
}
