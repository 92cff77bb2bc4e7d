package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.DittoAttachment;
import io.ibid.DittoAttachmentToken;
import io.ibid.DittoQueryResult;
import io.ibid.DittoULong;
import io.ibid.serialization.DittoCborSerializable;
import java.io.ByteArrayInputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.MonthDay;
import java.time.OffsetTime;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The values that a statement accepts as arguments, directly or inside a record. */
class ArgumentsAcceptanceTest extends OneInstance {
    record Price(String id, BigDecimal price, DittoULong size, DittoCborSerializable tags) {}

    record Photo(String id, DittoAttachment photo, DittoAttachmentToken copy) {}

    private DittoCborSerializable.Dictionary only(String collection) {
        try (DittoQueryResult result = ditto.store.execute("SELECT * FROM " + collection)) {
            return result.getItems().getFirst().getValue();
        }
    }

    @Test
    void numbers_of_every_class_are_numbers() {
        Peers.insert(
                ditto,
                "a",
                Map.of(
                        "_id",
                        "1",
                        "price",
                        new BigDecimal("19.99"),
                        "whole",
                        new BigDecimal("7"),
                        "size",
                        DittoULong.of((1L << 60) + 1),
                        "big",
                        BigInteger.TWO,
                        "count",
                        new AtomicLong(3)));
        assertThat(only("a").toString())
                .isEqualTo(DittoCborSerializable.of(Map.of(
                                "_id", "1", "price", 19.99, "whole", 7, "size", (1L << 60) + 1, "big", 2, "count", 3))
                        .toString());
        assertThatThrownBy(() -> Peers.insert(ditto, "a", Map.of("_id", "2", "n", BigInteger.TWO.pow(64))))
                .hasMessageContaining("integers beyond 64 bits");
    }

    @Test
    void a_number_that_is_not_finite_is_rejected_by_name() {
        for (Object number : List.of(Double.NaN, Float.NEGATIVE_INFINITY, DittoCborSerializable.of(Double.NaN))) {
            assertThatThrownBy(() -> Peers.insert(ditto, "a", Map.of("humidity", number)))
                    .hasMessageContaining("`humidity` cannot be stored");
        }
    }

    @Test
    void a_record_may_hold_what_the_api_has() throws Exception {
        Peers.await(ditto.getStore()
                .execute(
                        "INSERT INTO b DOCUMENTS ({'_id': :id, 'price': :price, 'size': :size, 'tags': :tags})",
                        new Price(
                                "1",
                                new BigDecimal("0.5"),
                                DittoULong.of(3),
                                DittoCborSerializable.buildArray().add("x").build())));
        assertThat(only("b"))
                .isEqualTo(DittoCborSerializable.of(Map.of("_id", "1", "price", 0.5, "size", 3, "tags", List.of("x"))));
        try (DittoAttachment photo = ditto.store.newAttachment(new ByteArrayInputStream(new byte[3]))) {
            Peers.await(ditto.getStore()
                    .execute(
                            "INSERT INTO c DOCUMENTS ({'_id': :id, 'photo': :photo, 'copy': :copy})",
                            new Photo("1", photo, photo.getToken())));
            assertThat(only("c").get("photo").asAttachmentToken()).isEqualTo(photo.getToken());
            assertThat(only("c").get("copy").asAttachmentToken()).isEqualTo(photo.getToken());
        }
    }

    public record Season(Year year, MonthDay start, ZoneId zone, ZoneOffset offset) {}

    @Test
    void years_days_and_zones_are_stored_as_text() {
        Season season = new Season(Year.of(987), MonthDay.of(3, 15), ZoneId.of("Europe/Oslo"), ZoneOffset.ofHours(1));
        Peers.insert(ditto, "a", Map.of("_id", "1", "season", season, "zone", season.zone()));
        assertThat(only("a").get("zone").asString()).isEqualTo("Europe/Oslo");
        assertThat(only("a").get("season"))
                .isEqualTo(DittoCborSerializable.of(
                        Map.of("year", "0987", "start", "--03-15", "zone", "Europe/Oslo", "offset", "+01:00")));
        assertThat(ditto.store
                        .execute("SELECT season.`year`, season.`start`, season.`zone`, season.`offset` FROM a")
                        .getItems()
                        .getFirst()
                        .as(Season.class))
                .isEqualTo(season);
        assertThat(ditto.store
                        .execute("SELECT 2026 AS `year` FROM a")
                        .getItems()
                        .getFirst()
                        .as(Season.class)
                        .year())
                .isEqualTo(Year.of(2026));
    }

    @Test
    void an_interrupted_attachment_names_the_interrupt() {
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> ditto.store.newAttachment(new ByteArrayInputStream(new byte[1 << 20])))
                    .hasMessageEndingWith("the thread was interrupted");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        ditto.store.newAttachment(new ByteArrayInputStream(new byte[3])).close();
    }

    @Test
    void an_unsupported_value_is_named_without_advice_that_cannot_be_followed() {
        assertThatThrownBy(() -> Peers.insert(ditto, "a", Map.of("_id", "1", "at", OffsetTime.MIN)))
                .hasMessageContainingAll("java.time.OffsetTime", "DittoJackson.configure")
                .message()
                .doesNotContain("Module");
        String none = null;
        assertThatThrownBy(() -> DittoCborSerializable.buildDictionary().put("name", none))
                .isInstanceOf(NullPointerException.class)
                .hasMessage("text");
    }

    @Test
    void a_float_has_its_shortest_digits_on_every_runtime() {
        assertThat(ditto.store
                        .execute("SELECT :n AS n FROM system:dual", Map.of("n", 2e23))
                        .getItems()
                        .getFirst()
                        .getJsonString())
                .isEqualTo("{\"n\":2e23}");
    }
}
