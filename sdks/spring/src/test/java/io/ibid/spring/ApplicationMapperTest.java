package io.ibid.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.ibid.Ditto;
import io.ibid.DittoException;
import io.ibid.serialization.DittoCborSerializable;
import io.ibid.serialization.DittoJackson;
import java.io.ByteArrayInputStream;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Year;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.TestContextManager;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** Drives the contexts of two test classes as Spring does. */
final class ApplicationMapperTest {
    private static final Instant NOON = Instant.parse("2026-03-15T12:00:00Z");
    private static final String SNAKE_CASE = "spring.jackson.property-naming-strategy=SNAKE_CASE";

    record Money(long cents) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonTypeName("circle")
    record Circle(int outerRadius) {}

    record Line(
            String _id,
            Money unitPrice,
            Instant soldAt,
            @JsonFormat(pattern = "dd.MM.yyyy") LocalDate due,
            int count) {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {
        @Bean
        JacksonModule money() {
            return new SimpleModule()
                    .addSerializer(Year.class, new ValueSerializer<Year>() {
                        @Override
                        public void serialize(Year year, JsonGenerator out, SerializationContext context) {
                            out.writeString("AD " + year);
                        }
                    })
                    .addSerializer(Money.class, new ValueSerializer<Money>() {
                        @Override
                        public void serialize(Money money, JsonGenerator out, SerializationContext context) {
                            out.writePOJO(money.cents());
                        }
                    })
                    .addDeserializer(Money.class, new ValueDeserializer<Money>() {
                        @Override
                        public Money deserialize(JsonParser in, DeserializationContext context) {
                            return new Money(in.readValueAs(Long.class));
                        }
                    });
        }
    }

    @SpringBootTest(
            classes = App.class,
            properties = {
                "ibid.database=shop",
                SNAKE_CASE,
                "ibid.use-application-mapper=true",
                "ibid.sync.auto-start=true"
            })
    static final class Snake {}

    @SpringBootTest(classes = App.class, properties = "ibid.database=shop")
    static final class Camel {}

    private static final TestContextManager SNAKE = new TestContextManager(Snake.class);
    private static final TestContextManager CAMEL = new TestContextManager(Camel.class);

    private static Ditto database(TestContextManager tests) {
        return tests.getTestContext().getApplicationContext().getBean(Ditto.class);
    }

    @AfterAll
    static void closeContexts() {
        Path directory = Path.of(database(SNAKE).getAbsolutePersistenceDirectory());
        SNAKE.getTestContext().markApplicationContextDirty(null);
        CAMEL.getTestContext().markApplicationContextDirty(null);
        assertThat(directory).doesNotExist();
    }

    private static DittoCborSerializable stored(Ditto ditto, Object value) {
        return ditto.store
                .execute("SELECT :v AS v FROM system:dual", Map.of("v", value))
                .getItems()
                .get(0)
                .getValue()
                .get("v");
    }

    private static DittoCborSerializable stored(Object value) {
        return stored(database(SNAKE), value);
    }

    private static String json(Object value) {
        return stored(value).toJsonString().replace('"', '\'');
    }

    @Test
    void the_naming_and_the_modules_apply_wherever_a_value_stands() {
        Line line = new Line("a", new Money(450), NOON, LocalDate.of(2026, 4, 1), 2);
        String expected =
                "{'_id':'a','count':2,'due':'01.04.2026','sold_at':'2026-03-15T12:00:00.000Z','unit_price':450}";
        assertThat(json(line)).isEqualTo(expected);
        assertThat(json(Map.of("theLines", List.of(line)))).isEqualTo("{'theLines':[" + expected + "]}");
        assertThat(json(new Money(450))).isEqualTo("450");
        assertThat(json(Year.of(2026))).isEqualTo("'AD 2026'");
        assertThat(stored(line).as(Line.class)).isEqualTo(line);
        assertThat(json(List.of(new Circle(1)))).isEqualTo("[{'kind':'circle','outer_radius':1}]");
        assertThat(stored(new Circle(1)).as(Circle.class)).isEqualTo(new Circle(1));
    }

    @Test
    void other_values_are_stored_as_without_spring(@TempDir Path folder) throws Exception {
        Ditto ditto = database(SNAKE);
        List<Object> readable = List.of(
                NOON,
                Date.from(NOON),
                LocalTime.NOON,
                Duration.ofHours(8),
                new byte[] {1},
                new UUID(1, 2),
                0.1f,
                10.0,
                new BigDecimal("1.5"),
                Long.MAX_VALUE,
                new int[] {1},
                DayOfWeek.MONDAY,
                'c',
                Optional.of("a"),
                JsonMapper.shared().readTree("{\"aB\":\"c\"}"),
                new com.fasterxml.jackson.databind.ObjectMapper().readTree("{\"aB\":\"c\"}"));
        List<Object> values = List.of(
                readable,
                stored(Map.of("aB", new byte[] {1})),
                Collections.singletonMap("a", null),
                ditto.store.newAttachment(new ByteArrayInputStream(new byte[] {1})));
        readable.forEach(
                value -> assertThat((Object) stored(value).as(value.getClass())).isEqualTo(value));
        DittoCborSerializable withSpring = stored(values);
        SNAKE.getTestContext().markApplicationContextDirty(null);
        runner(folder)
                .withPropertyValues(SNAKE_CASE, "ibid.use-application-mapper=false")
                .run(context -> {
                    assertThat(stored(context.getBean(Ditto.class), new Circle(1))
                                    .toJsonString())
                            .contains("outerRadius");
                    assertThat(withSpring).isEqualTo(stored(context.getBean(Ditto.class), values));
                });
    }

    @Test
    void what_other_writers_store_is_read_or_rejected() {
        assertThat(stored(Map.of("sold_at", NOON.toEpochMilli(), "count", 10.0, "more", 1))
                        .as(Line.class))
                .isEqualTo(new Line(null, null, NOON, null, 10));
        assertThat(stored(Map.of()).as(Line.class).count()).isZero();
        assertThat(stored(List.of(1.0)).as(long[].class)).containsExactly(1);
        assertThatThrownBy(() -> stored(Map.of("count", 10.5)).as(Line.class))
                .isInstanceOf(DittoException.class)
                .hasMessageContaining("count");
    }

    @Test
    void a_value_that_would_lose_its_content_is_rejected_with_its_path() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);
        for (Object value : List.of(
                new Object(),
                new BitSet(),
                new CompletableFuture<>(),
                Map.of(new App(), 1),
                Map.of(1, 1, "1", 2),
                Instant.MAX)) {
            assertThatThrownBy(() -> stored(Map.of("inner", value)), "%s", value)
                    .isInstanceOf(DittoException.class)
                    .hasMessageContaining("v.inner");
        }
        assertThatThrownBy(() -> stored(cycle)).isInstanceOf(DittoException.class);
    }

    @com.fasterxml.jackson.databind.annotation.JsonNaming
    record Older(long unitPrice) {}

    @Test
    void an_annotation_of_jackson_2_is_not_ignored() {
        assertThatThrownBy(() -> stored(new Older(1))).hasMessageContaining("would ignore");
        assertThatThrownBy(() -> stored(Map.of("unitPrice", 1)).as(Older.class)).hasMessageContaining("would ignore");
    }

    @Test
    void two_cached_contexts_have_their_own_directories_and_mappers() throws Exception {
        Ditto snake = database(SNAKE);
        SNAKE.afterTestClass();
        assertThat(stored(database(CAMEL), new Circle(1)).toJsonString()).contains("outerRadius");
        CAMEL.afterTestClass();
        assertThat(database(SNAKE)).isSameAs(snake);
        assertThat(json(new Circle(1))).contains("outer_radius");
        assertThat(snake.sync.isActive()).isTrue();
    }

    @Test
    void a_naming_strategy_stops_the_start_until_the_application_chooses(@TempDir Path folder) {
        runner(folder)
                .withPropertyValues(SNAKE_CASE)
                .run(context ->
                        assertThat(context).getFailure().hasMessageContaining("ibid.use-application-mapper=true"));
    }

    @Test
    void a_second_mapper_at_the_same_time_is_refused(@TempDir Path folder) {
        database(SNAKE);
        runner(folder).run(context -> assertThat(context).getFailure().hasMessageContaining("SnakeCaseStrategy"));
        assertThatIllegalStateException().isThrownBy(() -> DittoJackson.configure(mapper -> {}));
        assertThat(json(new Circle(1))).contains("outer_radius");
    }

    private static ApplicationContextRunner runner(Path folder) {
        return new ApplicationContextRunner()
                .withUserConfiguration(App.class)
                .withPropertyValues("ibid.database=shop", "ibid.directory=" + folder);
    }
}
