package io.ibid.transfer.date;

import io.ibid.transfer.file.Warnings;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts one column of {@code --dates}, after it has {@linkplain #observe observed} all its values. They all get one
 * form, so that they sort: that in which the SDKs store an instant, a local time or a day.
 */
final class DateColumn {
    private static final DateTimeFormatter WITH_TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS", Locale.ROOT);
    private static final DateTimeFormatter ABBREVIATION = DateTimeFormatter.ofPattern("zzz", Locale.US);
    private static final Set<String> NAMES_OF_UTC = Set.of("Z", "UTC", "GMT");
    private static final int YEAR_MAX = 9999;
    private static final int NANOS_PER_MILLI = 1_000_000;

    private final DateOption option;

    /** By separator: {@code 14.03.2026} proves nothing about {@code 3/4/2026}, which another program has written. */
    private final Map<String, OrderEvidence> evidence = new TreeMap<>();

    /** What the evidence has proved. Empty until {@link #decide}. */
    private final Map<String, DateOrder> orders = new HashMap<>();

    private boolean hasTimes;
    private boolean hasZones;

    // The first value of each kind.
    private @Nullable DateCell withoutZone;
    private @Nullable DateCell withShortYear;
    private @Nullable DateCell withMicroseconds;

    DateColumn(DateOption option) {
        this.option = option;
    }

    void observe(DateCell cell) {
        WrittenDate date = cell.parse();
        if (option.order() == null && date.ownOrder() == null) {
            evidence.computeIfAbsent(date.separator(), separator -> new OrderEvidence(option))
                    .observe(cell, date);
        }
        hasTimes |= date.time() != null;
        hasZones |= date.zone() != null;
        if (withoutZone == null && date.zone() == null) {
            withoutZone = cell;
        }
        if (withShortYear == null && date.hasShortYear()) {
            withShortYear = cell;
        }
        if (withMicroseconds == null && date.time() != null && date.time().toNanoOfDay() % NANOS_PER_MILLI != 0) {
            withMicroseconds = cell;
        }
    }

    /** Ends the observation. */
    void decide(Warnings warnings) {
        evidence.forEach((separator, found) -> orders.put(separator, found.decide()));
        if (hasZones && withoutZone != null && option.zone() == null) {
            throw withoutZone.failure(
                    "has no zone, though other values have one; name its zone, as in " + option.withZone("UTC"));
        }
        if (withShortYear != null && option.firstYear() == null) {
            int first = option.firstYearOrDefault();
            warnings.add(withShortYear.warning(
                    "is read as " + convert(withShortYear) + ", since two digits stand for the years " + first + " to "
                            + (first + 99) + "; name another first year as in " + option.withFirstYear(1930)));
        }
        if (withMicroseconds != null) {
            warnings.add(withMicroseconds.warning("is stored without its fraction of a millisecond"));
        }
    }

    String convert(DateCell cell) {
        WrittenDate date = cell.parse();
        DateOrder given = option.order();
        // A separator has no order only if each of its dates shows its own.
        DateOrder order = given == null ? orders.getOrDefault(date.separator(), DateOrder.DMY) : given;
        LocalDate day = date.day(order, option.firstYearOrDefault());
        if (day == null) {
            throw cell.impossible(date.ownOrder() == null ? " in the order " + order.word() : "");
        }
        if (!hasZones && option.zone() == null) {
            return hasTimes
                    ? WITH_TIME.format(day.atTime(Objects.requireNonNullElse(date.time(), LocalTime.MIDNIGHT)))
                    : day.toString();
        }
        ZonedDateTime zoned = date.time() == null
                ? day.atStartOfDay(Objects.requireNonNull(option.zone()))
                : inZone(day.atTime(date.time()), date.zone(), cell);
        ZonedDateTime utc = zoned.withZoneSameInstant(ZoneOffset.UTC);
        if (utc.getYear() < 0 || utc.getYear() > YEAR_MAX) {
            throw cell.impossible(" of the years 0 to " + YEAR_MAX + " in UTC");
        }
        return WITH_TIME.format(utc) + "Z";
    }

    private ZonedDateTime inZone(LocalDateTime time, @Nullable String written, DateCell cell) {
        if (written == null) {
            return onlyInstant(time, Objects.requireNonNull(option.zone()), cell);
        }
        if (NAMES_OF_UTC.contains(written.toUpperCase(Locale.ROOT))) {
            return time.atZone(ZoneOffset.UTC);
        }
        if (written.chars().allMatch(Character::isLetter)) {
            return inAbbreviatedZone(time, written, cell);
        }
        try {
            return onlyInstant(time, ZoneId.of(written), cell);
        } catch (DateTimeException unknown) {
            throw cell.failure("has the unknown zone " + written + "; write one such as +01:00 or Europe/Berlin");
        }
    }

    /** An abbreviation such as CST or IST stands for several zones, so it counts only as a name of the option's zone. */
    private ZonedDateTime inAbbreviatedZone(LocalDateTime time, String abbreviation, DateCell cell) {
        ZoneId zone = option.zone();
        if (zone == null) {
            throw cell.failure("abbreviates its zone; name the zone that " + abbreviation
                    + " stands for, in the form of " + option.withZone("America/Chicago"));
        }
        return zone.getRules().getValidOffsets(time).stream()
                .map(offset -> ZonedDateTime.ofStrict(time, offset, zone))
                .filter(zoned -> ABBREVIATION.format(zoned).equalsIgnoreCase(abbreviation))
                .findFirst()
                .orElseThrow(() -> cell.failure("is no time of " + zone + "; name another zone, or replace "
                        + abbreviation + " by an offset such as +01:00"));
    }

    private static ZonedDateTime onlyInstant(LocalDateTime time, ZoneId zone, DateCell cell) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
        if (offsets.isEmpty()) {
            throw cell.failure(
                    "does not exist in " + zone + ", whose clocks skipped that time; correct it, or name another zone");
        }
        if (offsets.size() > 1) {
            throw cell.failure("occurs twice in " + zone + "; write " + offsets.getFirst() + " or " + offsets.getLast()
                    + " after it");
        }
        return time.atZone(zone);
    }
}
