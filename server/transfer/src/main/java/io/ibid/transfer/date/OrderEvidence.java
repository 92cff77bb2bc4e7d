package io.ibid.transfer.date;

import io.ibid.transfer.file.Warnings;
import java.time.LocalDate;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the one order in which all dates of a column exist. */
final class OrderEvidence {
    private final DateOption option;
    private final int firstYear;

    /** The orders that fit every date so far. It always has DMY or MDY. */
    private final Set<DateOrder> possible = EnumSet.allOf(DateOrder.class);

    /** The first date that has excluded DMY or MDY. */
    private @Nullable DateCell proof;

    /** For each pair of orders, the first date that they read as different days. */
    private final Map<Set<DateOrder>, DateCell> disagreements = new LinkedHashMap<>();

    OrderEvidence(DateOption option) {
        this.option = option;
        this.firstYear = option.firstYearOrDefault();
    }

    void observe(DateCell cell, WrittenDate date) {
        Map<DateOrder, LocalDate> days = readings(date);
        if (days.isEmpty()) {
            throw cell.impossible("");
        }
        // A short year in front is never inferred: the mistake 31.02.26 would become a day of 2031.
        if (!hasYearLast(days.keySet())) {
            throw cell.failure(
                    "is a date only if its year comes first; correct it, or give " + option.withOrder(DateOrder.YMD));
        }
        possible.retainAll(days.keySet());
        if (!hasYearLast(possible)) {
            DateCell other = Objects.requireNonNull(proof);
            throw cell.failure("has its day and month in another order than " + Warnings.quote(other.text())
                    + " in line " + other.line() + "; write all dates of the column in one order");
        }
        if (proof == null && !(possible.contains(DateOrder.DMY) && possible.contains(DateOrder.MDY))) {
            proof = cell;
        }
        for (DateOrder one : possible) {
            for (DateOrder other : possible) {
                if (!Objects.equals(days.get(one), days.get(other))) {
                    disagreements.putIfAbsent(EnumSet.of(one, other), cell);
                }
            }
        }
    }

    private static boolean hasYearLast(Set<DateOrder> orders) {
        return orders.contains(DateOrder.DMY) || orders.contains(DateOrder.MDY);
    }

    private Map<DateOrder, LocalDate> readings(WrittenDate date) {
        Map<DateOrder, LocalDate> days = new EnumMap<>(DateOrder.class);
        for (DateOrder order : DateOrder.values()) {
            LocalDate day = date.day(order, firstYear);
            if (day != null) {
                days.put(order, day);
            }
        }
        return days;
    }

    /** Returns the order, or fails with the choices if they give different days. */
    DateOrder decide() {
        disagreements.forEach((pair, cell) -> {
            if (possible.containsAll(pair)) {
                Map<DateOrder, LocalDate> days = readings(cell.parse());
                throw cell.failure("is ambiguous, and no other date there shows the order; give "
                        + possible.stream()
                                .map(order -> option.withOrder(order) + " for " + days.get(order))
                                .collect(Collectors.joining(", or ")));
            }
        });
        return possible.iterator().next();
    }
}
