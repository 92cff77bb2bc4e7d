package io.ibid.scenarios;

import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** One scenario of the file, with the steps that apply to one SDK. */
record Scenario(String name, List<Map<String, Object>> steps) {
    /** Returns the scenarios that apply to the SDK. */
    static List<Scenario> readFor(Sdk sdk) throws IOException {
        LoadSettings settings =
                LoadSettings.builder().setSchema(new CoreSchema()).build();
        try (InputStream file = Scenario.class.getResourceAsStream("/scenarios.yaml")) {
            Object all = resolve(Notation.untag(new Load(settings).loadFromInputStream(file)), sdk.labels());
            return Notation.objects(all).stream()
                    .map(each -> new Scenario((String) each.get("name"), Notation.objects(each.get("steps"))))
                    .toList();
        }
    }

    /** Drops the scenarios and steps that do not apply to the SDK, and makes all integers long. */
    private static Object resolve(Object node, Set<String> sdk) {
        return switch (node) {
            case Integer integer -> integer.longValue();
            case List<?> list ->
                list.stream()
                        .filter(element -> appliesTo(element, sdk))
                        .map(element -> resolve(element, sdk))
                        .toList();
            case null, default -> Notation.mapChildren(node, child -> resolve(child, sdk));
        };
    }

    private static boolean appliesTo(Object element, Set<String> sdk) {
        return switch (element) {
            case Map<?, ?> map
            when map.get("except") instanceof Map<?, ?> reasons -> Collections.disjoint(reasons.keySet(), sdk);
            case Map<?, ?> map when map.get("only") instanceof List<?> names -> !Collections.disjoint(names, sdk);
            case null, default -> true;
        };
    }
}
