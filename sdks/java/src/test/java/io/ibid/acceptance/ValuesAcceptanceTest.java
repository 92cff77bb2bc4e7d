package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.ibid.DittoLogger;
import io.ibid.DittoQueryResultItem;
import io.ibid.serialization.DittoCborSerializable;
import io.ibid.testkit.Wait;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** What Java's times and decimals store. The scenarios of all SDKs have the types that other languages share. */
@SuppressWarnings("JavaUtilDate") // released programs store it
class ValuesAcceptanceTest extends OneInstance {
    private static final Instant AT = Instant.parse("2026-03-15T10:30:45.120Z");

    record Shift(Instant at, LocalDate day, LocalDateTime wall, LocalTime start, Duration length) {}

    record Old(Date at) {}

    record New(Instant at) {}

    record Formatted(@JsonFormat(pattern = "yyyy-MM-dd") Date at) {}

    record Sale(BigDecimal exactTotal, BigDecimal roundedTotal, Instant soldAt, Date paidAt) {}

    record Serial(BigInteger serial) {}

    private DittoQueryResultItem stored(Object document) {
        return ditto.store
                .execute("SELECT :d AS d FROM system:dual", Map.of("d", document))
                .getItems()
                .getFirst();
    }

    private DittoCborSerializable value(Object object) {
        return stored(object).getValue().get("d");
    }

    @Test
    void times_round_trip_as_text_of_a_fixed_width() {
        LocalDate day = LocalDate.of(2026, 3, 15);
        Shift shift = new Shift(AT, day, day.atTime(9, 0), LocalTime.NOON, Duration.ofHours(8));
        assertThat(value(shift))
                .isEqualTo(DittoCborSerializable.from(shift))
                .isEqualTo(DittoCborSerializable.of(Map.of(
                        "at", "2026-03-15T10:30:45.120Z",
                        "day", "2026-03-15",
                        "wall", "2026-03-15T09:00:00.000",
                        "start", "12:00:00.000",
                        "length", "PT8H")));
        assertThat(value(shift).as(Shift.class)).isEqualTo(shift);
        assertThat(value(AT.atZone(ZoneId.of("Asia/Tokyo")))).isEqualTo(value(AT));
        assertThat(value(OffsetDateTime.parse("2026-03-15T19:30:45.12+09:00"))).isEqualTo(value(AT));
        assertThatThrownBy(() -> value(Map.of("at", "soon")).as(New.class)).hasMessageContainingAll("soon", "\"at\"");
        assertThatThrownBy(() -> value(new New(Instant.MAX))).hasMessageContainingAll("d.at", "9999");
    }

    @Test
    void dates_and_instants_read_each_others_stored_form() {
        Old old = new Old(Date.from(AT));
        assertThat(value(old).asDictionary().get("at").asLong()).isEqualTo(AT.toEpochMilli());
        assertThat(value(new java.sql.Timestamp(7)).asLong()).isEqualTo(7);
        assertThat(value(new Formatted(old.at())).asDictionary().get("at").asString())
                .isEqualTo("2026-03-15");
        for (Object written : List.of(old, new New(AT))) {
            assertThat(value(written).as(Old.class)).isEqualTo(old);
            assertThat(value(written).as(New.class)).isEqualTo(new New(AT));
        }
    }

    @Test
    void a_changed_value_has_one_warning_that_names_its_field() {
        List<String> lines = new CopyOnWriteArrayList<>();
        DittoLogger.setCustomLogCallback((level, message) -> lines.add(message));
        try {
            Sale sale = new Sale(
                    new BigDecimal("19.990000000000000000"),
                    new BigDecimal("12345678901234567.89"),
                    AT.plusNanos(1),
                    new Date(0));
            assertThat(value(sale)).isEqualTo(value(sale));
            DittoCborSerializable.fromJsonString("{\"parsedTotal\": 12345678901234567.89}");
            value(Map.of("lastField", new Date(0)));
            Wait.until(() -> lines.stream().anyMatch(line -> line.contains("lastField")));
        } finally {
            DittoLogger.unsetCustomLogCallback();
        }
        assertThat(lines).noneMatch(line -> line.contains("exactTotal"));
        for (String field : List.of("d.roundedTotal", "d.soldAt", "d.paidAt", "parsedTotal")) {
            assertThat(lines).filteredOn(line -> line.contains(field)).hasSize(1);
        }
    }

    @Test
    void an_integer_beyond_64_bits_in_json_is_named() {
        assertThatThrownBy(() -> DittoCborSerializable.fromJsonString("{\"iccid\": 89000000000000000123}"))
                .hasMessageContaining("iccid");
    }

    @Test
    void an_integer_beyond_64_bits_in_a_record_is_named() {
        assertThatThrownBy(() -> value(new Serial(BigInteger.TWO.pow(63)))).hasMessageContaining("serial");
    }
}
