package io.ibid.web.parity.probe;

import static io.ibid.web.parity.probe.Transcript.calls;

import io.ibid.core.platform.DoubleText;
import io.ibid.core.value.Value;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The JDK's arithmetic and calendar, as far as the engine calls them. */
final class NumberCases {
    private static final double[] EDGES = {
        0,
        -0.0,
        0.5,
        -0.5,
        2.5,
        0.49999999999999994,
        0x1p52 + 1,
        0x1p63,
        -0x1p63,
        Double.MIN_VALUE,
        Double.MAX_VALUE,
        Double.NaN,
        Double.POSITIVE_INFINITY,
        Double.NEGATIVE_INFINITY
    };

    private final List<String> zones = Stream.concat(
                    ZoneId.getAvailableZoneIds().stream().sorted(),
                    Stream.of("Z", "+05:30", "UTC+3", "Mars/Olympus", ""))
            .toList();

    private static long integer(Random random) {
        return random.nextInt(6) == 0
                ? Long.MAX_VALUE + random.nextInt(3) >> 32 * random.nextInt(2)
                : random.nextLong() >> random.nextInt(64);
    }

    private static double real(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> EDGES[random.nextInt(EDGES.length)];
            case 1 -> Double.longBitsToDouble(random.nextLong());
            case 2 -> (double) integer(random);
            default -> random.nextInt(-100_000, 100_000) / 1000.0;
        };
    }

    void integers(Random random) {
        long a = integer(random);
        long b = integer(random);
        int i = (int) a;
        int j = (int) b;
        calls(
                List.of(a, b),
                () -> a / b,
                () -> a % b,
                () -> i / j,
                () -> a >>> j,
                () -> Math.addExact(a, b),
                () -> Math.subtractExact(a, b),
                () -> Math.multiplyExact(a, b),
                () -> Math.multiplyExact(a, j),
                () -> Math.multiplyExact(i, j),
                () -> Math.addExact(i, j),
                () -> Math.floorDiv(a, b),
                () -> Math.floorMod(a, b),
                () -> Math.floorMod(a, j),
                () -> Math.floorMod(i, j),
                () -> Math.ceilDiv(a, b),
                () -> Math.multiplyHigh(a, b),
                () -> Math.unsignedMultiplyHigh(a, b),
                () -> Math.toIntExact(a),
                () -> Math.clamp(a, i, j),
                () -> Math.abs(a),
                () -> Long.compareUnsigned(a, b),
                () -> Integer.compareUnsigned(i, j),
                () -> Long.numberOfLeadingZeros(a),
                () -> Long.numberOfTrailingZeros(a),
                () -> Long.reverseBytes(a),
                () -> Long.rotateLeft(a, j),
                () -> Long.hashCode(a),
                () -> Long.toHexString(a),
                () -> Long.toUnsignedString(a),
                () -> Integer.toHexString(i),
                () -> Integer.bitCount(i),
                () -> Integer.highestOneBit(i),
                () -> Integer.numberOfLeadingZeros(i),
                () -> Long.parseLong("" + a),
                () -> Long.parseLong(a + "" + (j & 15)),
                () -> Integer.parseInt("" + a),
                () -> Long.parseLong(Long.toHexString(a), 16),
                () -> (double) a,
                () -> Float.float16ToFloat((short) a),
                () -> TimeUnit.SECONDS.toMillis(a),
                () -> TimeUnit.MILLISECONDS.toNanos(a),
                () -> TimeUnit.NANOSECONDS.toMillis(a),
                () -> new UUID(a, b).toString(),
                () -> "U+%04X".formatted(i & 0xfffff),
                () -> BigDecimal.valueOf(a, 3).setScale(1, RoundingMode.HALF_UP),
                () -> Integer.signum(Byte.compareUnsigned((byte) a, (byte) b)),
                () -> Duration.ofMillis(a).toSeconds());
    }

    void doubles(Random random) {
        double a = real(random);
        double b = real(random);
        String digits = integer(random) + "." + (random.nextLong() >>> 1) + "e" + random.nextInt(-350, 310);
        calls(
                List.of(a, b, digits),
                () -> a % b,
                () -> (long) a,
                () -> (int) a,
                () -> (float) a,
                () -> -a,
                () -> List.of(a < b, a <= b, a > b, a >= b, a == b, !(a < b), !(a >= b)),
                () -> Double.compare(a, b),
                () -> Double.hashCode(a),
                () -> Double.doubleToLongBits(a),
                () -> Double.valueOf(a).equals(b),
                () -> Math.round(a),
                () -> Math.rint(a),
                () -> Math.floor(a),
                () -> Math.ceil(a),
                () -> Math.abs(a),
                () -> Math.min(a, b),
                () -> Math.max(a, b),
                () -> Double.isFinite(a),
                () -> Double.isInfinite(a),
                () -> Double.isNaN(a) ? 0 : Float.floatToFloat16((float) a),
                () -> Double.parseDouble("" + a),
                () -> Double.parseDouble(digits),
                () -> DoubleText.of(a),
                () -> new Value.Float(a).equals(new Value.Float(b)),
                () -> new Value.Float(a).equals(new Value.Float(a)),
                () -> Double.parseDouble(new BigDecimal(a)
                        .add(new BigDecimal(Math.nextUp(a)))
                        .multiply(new BigDecimal("0.5"))
                        .toString()));
    }

    void big_numbers(Random random) {
        BigDecimal a = BigDecimal.valueOf(integer(random), random.nextInt(-20, 20));
        BigDecimal b = BigDecimal.valueOf(integer(random), random.nextInt(10));
        BigInteger whole = a.toBigInteger();
        double real = real(random);
        int digits = random.nextInt(1, 20);
        calls(
                List.of(a, b, real, digits),
                () -> a.add(b),
                () -> a.multiply(b),
                () -> a.divide(b, MathContext.DECIMAL128),
                () -> a.divideAndRemainder(b),
                () -> a.compareTo(b),
                a::doubleValue,
                a::longValue,
                a::precision,
                a::stripTrailingZeros,
                a::toPlainString,
                () -> a.abs().negate(),
                () -> a.round(new MathContext(digits, RoundingMode.HALF_EVEN)),
                () -> a.scaleByPowerOfTen(digits),
                () -> new BigDecimal(real),
                () -> new BigDecimal("" + real),
                whole::bitLength,
                whole::doubleValue,
                whole::longValue,
                () -> whole.shiftLeft(digits).subtract(whole.shiftRight(digits)),
                () -> new BigInteger(whole.toString(16), 16));
    }

    void dates(Random random) {
        String zone = zones.get(random.nextInt(zones.size()));
        Instant instant = Instant.ofEpochMilli(random.nextLong(-3_000_000_000_000L, 3_000_000_000_000L));
        Instant far = Instant.ofEpochMilli(integer(random));
        ChronoUnit unit = ChronoUnit.values()[random.nextInt(2, 14)];
        Supplier<ZonedDateTime> zoned = () -> instant.atZone(ZoneId.of(zone));
        ZonedDateTime utc = far.atZone(ZoneOffset.UTC);
        long amount = integer(random);
        LocalDateTime night = LocalDateTime.of(2021, random.nextBoolean() ? 3 : 10, random.nextInt(28, 32), 2, 30);
        calls(
                List.of(zone, instant.toString(), far.toEpochMilli(), unit, amount),
                () -> zoned.get().toString(),
                () -> zoned.get().truncatedTo(unit).toString(),
                () -> zoned.get().withDayOfYear(90).toString(),
                () -> night.atZone(ZoneId.of(zone)).toString(),
                far::toString,
                () -> instant.truncatedTo(ChronoUnit.MINUTES) + " " + instant.truncatedTo(ChronoUnit.SECONDS) + " "
                        + far.plusNanos(amount),
                () -> utc.plus(amount, unit).toInstant().toEpochMilli(),
                () -> unit.between(utc, zoned.get()),
                utc::getDayOfYear,
                utc::getDayOfWeek,
                utc::getMonth,
                () -> utc.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR));
    }

    void every_zone_changes_its_offset_at_the_same_instants() {
        for (String zone : new TreeSet<>(ZoneId.getAvailableZoneIds())) {
            ZoneRules rules = ZoneId.of(zone).getRules();
            StringBuilder changes = new StringBuilder(zone);
            ZoneOffsetTransition change = rules.nextTransition(Instant.EPOCH);
            for (;
                    change != null && change.getDateTimeAfter().getYear() < 2040;
                    change = rules.nextTransition(change.getInstant())) {
                changes.append(' ').append(change.toEpochSecond()).append(rules.getOffset(change.getInstant()));
            }
            Transcript.add(changes);
        }
    }
}
