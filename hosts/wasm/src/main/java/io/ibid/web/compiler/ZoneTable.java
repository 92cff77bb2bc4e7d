package io.ibid.web.compiler;

import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneOffsetTransitionRule;
import java.time.zone.ZoneRules;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Writes the time zones of this JDK as the text that {@code ZoneStandIns} reads. */
final class ZoneTable {
    private ZoneTable() {}

    static String write() {
        Map<String, String> namesByRules = new LinkedHashMap<>();
        for (String name : new TreeSet<>(ZoneId.getAvailableZoneIds())) {
            namesByRules.merge(write(ZoneId.of(name).getRules()), " " + name, String::concat);
        }
        StringBuilder table = new StringBuilder();
        namesByRules.forEach((rules, names) ->
                table.append(names).append(" \t").append(rules).append('\n'));
        return table.toString();
    }

    private static String write(ZoneRules rules) {
        LongStream.Builder out = LongStream.builder()
                .add(rules.getOffset(Instant.MIN).getTotalSeconds())
                .add(rules.getTransitions().size());
        long second = 0;
        for (ZoneOffsetTransition transition : rules.getTransitions()) {
            out.add(transition.toEpochSecond() - second)
                    .add(transition.getOffsetAfter().getTotalSeconds());
            second = transition.toEpochSecond();
        }
        for (ZoneOffsetTransitionRule yearly : rules.getTransitionRules()) {
            out.add(yearly.getMonth().getValue())
                    .add(yearly.getDayOfMonthIndicator())
                    .add(
                            yearly.getDayOfWeek() == null
                                    ? 0
                                    : yearly.getDayOfWeek().getValue())
                    .add(yearly.getLocalTime().toSecondOfDay())
                    .add(yearly.isMidnightEndOfDay() ? 1 : 0)
                    .add(yearly.getTimeDefinition().ordinal())
                    .add(yearly.getStandardOffset().getTotalSeconds())
                    .add(yearly.getOffsetBefore().getTotalSeconds())
                    .add(yearly.getOffsetAfter().getTotalSeconds());
        }
        return out.build()
                .mapToObj(number -> Long.toString(number, Character.MAX_RADIX))
                .collect(Collectors.joining(","));
    }
}
