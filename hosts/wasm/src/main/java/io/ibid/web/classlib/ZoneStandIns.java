package io.ibid.web.classlib;

import io.ibid.core.platform.StaticOf;
import java.time.DayOfWeek;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneOffsetTransitionRule;
import java.time.zone.ZoneRules;
import java.time.zone.ZoneRulesException;
import java.time.zone.ZoneRulesProvider;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The time zones of the JDK that built the Wasm. TeaVM's own table starts some summer times a week early.
 *
 * <p>The table has a line for each set of rules: the names between spaces, a tab, and numbers. It leaves out which
 * offset is the standard one.
 */
public final class ZoneStandIns {
    private static final Map<String, ZoneRules> PARSED = new HashMap<>();

    private ZoneStandIns() {}

    /** The compiler replaces the body by the result of {@code ZoneTable}. */
    private static String table() {
        throw new UnsupportedOperationException("Only the Wasm has the table");
    }

    @StaticOf(ZoneRulesProvider.class)
    public static Set<String> getAvailableZoneIds() {
        return Stream.of(table().split("\n"))
                .flatMap(line -> Stream.of(line.substring(1, line.indexOf('\t')).split(" ")))
                .collect(Collectors.toSet());
    }

    @StaticOf(ZoneRulesProvider.class)
    public static ZoneRules getRules(String name, boolean isForCaching) {
        return PARSED.computeIfAbsent(name, ZoneStandIns::parse);
    }

    private static ZoneRules parse(String name) {
        String table = table();
        int at = table.indexOf(" " + name + " ");
        if (at < 0) {
            throw new ZoneRulesException("Unknown time-zone ID: " + name);
        }
        Numbers in = new Numbers(
                new StringTokenizer(table.substring(table.indexOf('\t', at) + 1, table.indexOf('\n', at)), ","));
        ZoneOffset first = in.offset();
        List<ZoneOffsetTransition> transitions = new ArrayList<>();
        ZoneOffset before = first;
        long second = 0;
        for (int left = in.integer(); left > 0; left--) {
            second += in.next();
            ZoneOffset after = in.offset();
            transitions.add(ZoneOffsetTransition.of(LocalDateTime.ofEpochSecond(second, 0, before), before, after));
            before = after;
        }
        List<ZoneOffsetTransitionRule> yearly = new ArrayList<>();
        while (in.tokens().hasMoreTokens()) {
            yearly.add(ZoneOffsetTransitionRule.of(
                    Month.of(in.integer()),
                    in.integer(),
                    in.weekday(),
                    LocalTime.ofSecondOfDay(in.next()),
                    in.next() == 1,
                    ZoneOffsetTransitionRule.TimeDefinition.values()[in.integer()],
                    in.offset(),
                    in.offset(),
                    in.offset()));
        }
        return ZoneRules.of(first, first, List.of(), transitions, yearly);
    }

    private record Numbers(StringTokenizer tokens) {
        long next() {
            return Long.parseLong(tokens.nextToken(), Character.MAX_RADIX);
        }

        int integer() {
            return (int) next();
        }

        ZoneOffset offset() {
            return ZoneOffset.ofTotalSeconds(integer());
        }

        @Nullable
        DayOfWeek weekday() {
            int day = integer();
            return day == 0 ? null : DayOfWeek.of(day);
        }
    }
}
